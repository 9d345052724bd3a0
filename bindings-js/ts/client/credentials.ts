/** Calls the user's credential provider for the Node driver. */
import { ArgumentError } from "../error.js";
import type { Causes } from "./causes.js";
import type { Client, Credentials } from "./machine.js";
import { checkFunction, isRecord } from "./options.js";

/** Returns the current password, or the credentials with their user and lifetime. */
export type CredentialProvider = () => string | Credentials | PromiseLike<string | Credentials>;

/** An exception's own message may quote a token, and the client repeats this text in errors and events. */
const THREW = "it threw an exception";
const INVALID = "it must return a password or { password, username, lifetimeMs }";

/**
 * Returns the function that handles a `credentials_needed` output. `input` passes an input to the client, unless it is closed.
 *
 * @internal
 */
export function providerOf(
  provider: CredentialProvider,
  causes: Causes,
  input: (give: (client: Client, now: number) => void) => void,
): () => void {
  checkFunction(provider, "credentials");
  // A slow call can overlap with the next one. Its late result must not replace a newer one, or fail the newer attempt.
  let asked = 0;
  let answered = 0;

  function fail(call: number, description: string, cause: unknown): void {
    if (call < asked) return;
    causes.add(description, cause);
    input((client, now) => client.credentialsFailed(description, now));
  }

  function accept(call: number, answer: unknown): void {
    if (call < answered) return;
    // Copying runs the answer's getters here, where their exceptions count as the provider's.
    const credentials = isRecord(answer)
      ? { ...answer, password: answer.password, username: answer.username, lifetimeMs: answer.lifetimeMs }
      : { password: answer };
    let refusal: ArgumentError | undefined;
    input((client, now) => {
      try {
        client.credentialsProvided(credentials as Credentials, now);
        answered = call;
      } catch (error) {
        if (!(error instanceof ArgumentError)) throw error;
        refusal = error;
      }
    });
    if (refusal) fail(call, INVALID, refusal);
  }

  return () => {
    const call = (asked += 1);
    Promise.resolve()
      .then(() => provider())
      .then((answer) => accept(call, answer))
      .catch((cause: unknown) => fail(call, THREW, cause));
  };
}
