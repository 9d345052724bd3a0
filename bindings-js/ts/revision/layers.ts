/// <reference lib="esnext.disposable" preserve="true" />
/** What stands between requests and a store: namespaces, users and roles, and requests as text. */
import { checkWord } from "../check.js";
import { checkData } from "../instance.js";
import { ask, call, checkState, left, leftText, made, packedArguments, put } from "./call.js";
import { struct, text } from "./codec.js";
import { Store } from "./store.js";
import * as types from "./types.js";
import { Handle, fromOutbox, raw, toInbox } from "./wasm.js";

/** How a request is sent to etcd's gateway: `toJson({ txn: { compare: [mutex.guard()], success } })`. */
export function toJson(request: types.Request): { path: string; body: string } {
  const length = put(types.request, request, "request");
  call(() => raw.request_json(length));
  return left(struct({ path: text, body: text }));
}

/**
 * {@core revision::Namespace}
 *
 * It rewrites the gateway's JSON, so it fits between any client and etcd or a store.
 */
export class Namespace {
  readonly #prefix: types.Data;

  /** {@core new} */
  constructor(prefix: types.Data) {
    checkData(prefix, "prefix");
    this.#prefix = prefix;
  }

  /**
   * {@core} `body` is the JSON that would be sent to `path`.
   *
   * @throws {RevisionError} `invalid_message`, also for a path that is not about keys, leases or watches
   */
  request(path: string, body: types.Data): string {
    given([this.#prefix, path, body], (length) => raw.in_namespace(length, true));
    return leftText();
  }

  /** {@core} `body` is the JSON response from `path`, or a line of `/v3/watch`. */
  response(path: string, body: types.Data): string {
    given([this.#prefix, path, body], (length) => raw.in_namespace(length, false));
    return leftText();
  }
}

const PERMISSIONS = ["READ", "WRITE", "READWRITE"] as const;

/**
 * {@core revision::Auth} The role `root` has every permission.
 *
 * A rejected call throws a `RevisionError`: `permission_denied`, `user_exists`, `user_not_found`, `role_exists`,
 * `role_not_found`, `role_not_granted`, `permission_not_granted`, `invalid_auth_mgmt`.
 */
export class Auth {
  #handle = new Handle("Auth", () => raw.auth_of());

  /** What {@link state} wrote, in any language. */
  static fromState(state: Uint8Array): Auth {
    checkState(state);
    const auth = new Auth();
    auth.free();
    auth.#handle = new Handle("Auth", () => made(raw.auth_from_state(toInbox(state))));
    return auth;
  }

  addUser(user: string): void {
    const auth = this.#handle.live;
    given([user], (length) => auth.add_user(length));
  }

  deleteUser(user: string): void {
    const auth = this.#handle.live;
    given([user], (length) => auth.delete_user(length));
  }

  addRole(role: string): void {
    const auth = this.#handle.live;
    given([role], (length) => auth.add_role(length));
  }

  deleteRole(role: string): void {
    const auth = this.#handle.live;
    given([role], (length) => auth.delete_role(length));
  }

  grantRole(user: string, role: string): void {
    const auth = this.#handle.live;
    given([user, role], (length) => auth.grant_role(length));
  }

  revokeRole(user: string, role: string): void {
    const auth = this.#handle.live;
    given([user, role], (length) => auth.revoke_role(length));
  }

  /** Lets a role do that with a key or a range. */
  grantPermission(role: string, permission: (typeof PERMISSIONS)[number], key: types.Data, rangeEnd: types.Data = ""): void {
    const auth = this.#handle.live;
    checkWord(permission, PERMISSIONS, "permission");
    given([role, key, rangeEnd], (length) => auth.set_permission(length, PERMISSIONS.indexOf(permission)));
  }

  revokePermission(role: string, key: types.Data, rangeEnd: types.Data = ""): void {
    const auth = this.#handle.live;
    given([role, key, rangeEnd], (length) => auth.set_permission(length, PERMISSIONS.length));
  }

  /**
   * {@core}
   *
   * `body` is the request's JSON, and `path` its gateway path.
   *
   * @throws {RevisionError} if the request is not allowed.
   */
  check(user: string, path: string, body: types.Data, store: Store): void {
    const [auth, asked] = [this.#handle.live, Store.raw(store)];
    given([user, path, body], (length) => auth.check(length, asked));
  }

  /** All users and roles as bytes. */
  state(): Uint8Array {
    const auth = this.#handle.live;
    ask(() => auth.state());
    return fromOutbox();
  }

  /** Gives its memory back now. */
  free(): void {
    this.#handle.free();
  }
}

export interface Auth extends Disposable {}
if (Symbol.dispose) Auth.prototype[Symbol.dispose] = Auth.prototype.free;

function given(words: types.Data[], run: (length: number) => boolean): void {
  const inbox = packedArguments(words, "arguments");
  call(() => run(toInbox(inbox)));
}
