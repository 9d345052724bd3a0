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

/** The keys under a prefix, as if they were all keys. It rewrites the gateway's JSON, so it fits between any client and etcd or a store. */
export class Namespace {
  readonly #prefix: types.Data;

  constructor(prefix: types.Data) {
    checkData(prefix, "prefix");
    this.#prefix = prefix;
  }

  /**
   * What is sent to `path` in place of `body`.
   *
   * @throws {RevisionError} `invalid_message`, also for a path that is not about keys, leases or watches
   */
  request(path: string, body: types.Data): string {
    given([this.#prefix, path, body], (length) => raw.in_namespace(length, true));
    return leftText();
  }

  /** An answer from `path`, or a line of `/v3/watch`, without the prefix. */
  response(path: string, body: types.Data): string {
    given([this.#prefix, path, body], (length) => raw.in_namespace(length, false));
    return leftText();
  }
}

const PERMISSIONS = ["READ", "WRITE", "READWRITE"] as const;

/**
 * Users, their roles, and what these may do. The role `root` may do everything. What is refused throws a `RevisionError`: `permission_denied`,
 * `user_exists`, `user_not_found`, `role_exists`, `role_not_found`, `role_not_granted`, `permission_not_granted`, `invalid_auth_mgmt`.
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

  /** Adds a user without roles. */
  addUser(user: string): void {
    const auth = this.#handle.live;
    given([user], (length) => auth.add_user(length));
  }

  /** Removes a user. */
  deleteUser(user: string): void {
    const auth = this.#handle.live;
    given([user], (length) => auth.delete_user(length));
  }

  /** Adds a role that may do nothing. */
  addRole(role: string): void {
    const auth = this.#handle.live;
    given([role], (length) => auth.add_role(length));
  }

  /** Removes a role, from its users too. */
  deleteRole(role: string): void {
    const auth = this.#handle.live;
    given([role], (length) => auth.delete_role(length));
  }

  /** Gives a user a role. */
  grantRole(user: string, role: string): void {
    const auth = this.#handle.live;
    given([user, role], (length) => auth.grant_role(length));
  }

  /** Takes a role from a user. */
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

  /** Takes that back. */
  revokePermission(role: string, key: types.Data, rangeEnd: types.Data = ""): void {
    const auth = this.#handle.live;
    given([role, key, rangeEnd], (length) => auth.set_permission(length, PERMISSIONS.length));
  }

  /** Throws unless the user may send that JSON to that path. The store is asked which keys live by a lease. */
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
