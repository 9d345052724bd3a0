/** The callers that wait for the outcomes of requests. */
import { type Reply, ReplyError } from "../resp/value.js";

/** A caller that waits for one request or several. */
export interface Waiting {
  /** All of them, if there are several. */
  readonly requests?: readonly number[];
  /** Whether a reply that is a map should be an array of its keys and values. */
  readonly flattensMap?: boolean;
  answered(reply: Reply, request: number): void;
  readonly reject: (error: Error) => void;
}

/** The caller of one command. An error reply rejects it. */
export class Call implements Waiting {
  readonly #resolve: (reply: never) => void;
  readonly reject: (error: Error) => void;
  readonly flattensMap: boolean;

  constructor(resolve: (reply: never) => void, reject: (error: Error) => void, flattensMap: boolean) {
    this.flattensMap = flattensMap;
    this.#resolve = resolve;
    this.reject = reject;
  }

  answered(reply: Reply): void {
    if (reply instanceof ReplyError) this.reject(reply);
    else this.#resolve(reply as never);
  }
}

/** The caller of a pipeline, whose request IDs are consecutive. */
export class Calls implements Waiting {
  readonly requests: readonly number[];
  readonly #first: number;
  readonly #replies: Reply[];
  readonly #resolve: (replies: Reply[]) => void;
  readonly reject: (error: Error) => void;
  #left: number;

  constructor(requests: readonly number[], resolve: (replies: Reply[]) => void, reject: (error: Error) => void) {
    this.requests = requests;
    this.#first = requests[0]!;
    this.#left = requests.length;
    this.#replies = new Array<Reply>(requests.length);
    this.#resolve = resolve;
    this.reject = reject;
  }

  answered(reply: Reply, request: number): void {
    this.#replies[request - this.#first] = reply;
    this.#left -= 1;
    if (this.#left === 0) this.#resolve(this.#replies);
  }
}
