import type { Health } from "./connection";
import type { Host } from "./host";
import type { Arguments } from "./operations";

/** An outgoing connection by its name. */
export class Outgoing {
  protected readonly connection: string;
  protected readonly run: <Op extends keyof Arguments>(op: Op, args: Arguments[Op], check?: () => void) => unknown;

  constructor(connection: string, host: Host) {
    this.connection = connection;
    this.run = host;
  }

  ping(): Health {
    return this.run("outgoing.ping", { connection: this.connection }) as Health;
  }
}
