/** A machine's port, which refuses connections while the machine is down. */
import { type AddressInfo, type Server, type Socket, connect, createServer } from "node:net";

export const HOST = "127.0.0.1";

export class Port {
  #server: Server | undefined;
  #reservation: Socket[] = [];
  #accept: (socket: Socket) => void;
  #number = 0;
  #hasWarned = false;

  constructor(accept: (socket: Socket) => void) {
    this.#accept = accept;
  }

  get number(): number {
    return this.#number;
  }

  /** Listens on a port, or on a free one if `number` is 0. */
  async open(number: number): Promise<void> {
    const server = await new Promise<Server>((resolve, reject) => {
      this.#listen(number, resolve).on("error", reject);
    });
    this.#number = (server.address() as AddressInfo).port;
    if (number !== 0) return;
    // An open connection keeps the system from giving the port to someone else while nothing listens on it.
    const accept = this.#accept;
    await new Promise<void>((resolve, reject) => {
      this.#accept = (socket) => {
        this.#reservation.push(socket.on("error", reject));
        resolve();
      };
      this.#reservation.push(connect({ host: HOST, port: this.#number }).on("error", reject));
    });
    this.#accept = accept;
  }

  /** Returns a free port for the same machine. */
  async openAnother(): Promise<Port> {
    const port = new Port(this.#accept);
    await port.open(0);
    return port;
  }

  /** Starts or stops listening. If another program has taken the port meanwhile, this warns once, and each call tries again. */
  setListening(isListening: boolean): void {
    if (isListening && !this.#server) this.#reopen();
    if (isListening) return;
    this.#server?.close();
    this.#server = undefined;
  }

  close(): void {
    this.setListening(false);
    for (const socket of this.#reservation.splice(0)) socket.destroy();
  }

  #reopen(): void {
    let isListening = false;
    const server = this.#listen(this.#number, () => {
      isListening = true;
      this.#hasWarned = false;
    });
    server.on("error", (error) => {
      if (isListening || this.#server !== server) return;
      this.#server = undefined;
      if (!this.#hasWarned)
        console.error(
          `quorate: a machine has restarted, but cannot listen on ${HOST}:${String(this.#number)}: ${String(error)}`,
        );
      this.#hasWarned = true;
    });
  }

  #listen(number: number, listening?: (server: Server) => void): Server {
    const server = createServer((socket) => {
      this.#accept(socket);
    });
    this.#server = server;
    return server.listen(number, HOST, () => {
      // It may have been closed before it was ready.
      if (this.#server !== server) server.close();
      listening?.(server);
    });
  }
}
