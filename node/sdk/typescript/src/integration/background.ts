// A transaction whose last execMany runs while the script continues.
import type { SqlExecutor } from "@signalbox/sdk";
import type { ExecManyResult } from "../sql";
import type { TableWriter } from "./types";

type Run = (op: string, args: object, check?: () => void) => unknown;
type Write = TableWriter["write"];

interface OpenTransaction {
  tx: SqlExecutor;
  commit: () => void;
  rollback: () => void;
}

interface Engine {
  __signalbox: { nodeHost: Run; beginTransaction: (run: Run, connection: string) => OpenTransaction };
}

const engine = (): Engine["__signalbox"] => (globalThis as unknown as Engine).__signalbox;
const host: Run = (op, args, check) => engine().nodeHost(op, args, check);

const deferrables = new WeakSet<Write>();

/** Declares that a function uses only its transaction, and that the error of an execMany may be thrown by its next statement. */
export function deferrable(write: Write): Write {
  deferrables.add(write);
  return write;
}

export const isDeferrable = (write: Write): boolean => deferrables.has(write);

/** Returns false if the statement must run in the usual way, which also reports what is wrong with it. */
function tryStart(args: object, check: (() => void) | undefined): boolean {
  try {
    return host("integration.startWrite", args, check) === true;
  } catch {
    return false;
  }
}

export class BackgroundTransaction {
  private readonly open: OpenTransaction;
  private mayDefer = false;
  /** Receives the result of the running statement. */
  private running: Partial<ExecManyResult> | undefined;

  constructor(connection: string) {
    this.open = engine().beginTransaction((op, args, check) => this.operate(op, args, check), connection);
  }

  get isRunning(): boolean {
    return this.running !== undefined;
  }

  /** Only with `mayDefer` can a statement still be running when it returns. */
  write(write: (tx: SqlExecutor) => void, mayDefer: boolean): void {
    this.mayDefer = mayDefer;
    write(this.open.tx);
  }

  /** Waits for the running statement, and throws its error. */
  wait(): void {
    const { running } = this;
    this.running = undefined;
    if (running) Object.assign(running, host("integration.awaitWrite", {}));
  }

  commit(): void {
    this.open.commit();
  }

  rollback(): void {
    try {
      this.wait();
    } catch {
      // The error that has caused the rollback is the one to report.
    }
    this.open.rollback();
  }

  private operate(op: string, args: object, check: (() => void) | undefined): unknown {
    this.wait();
    if (op !== "sql.execMany" || !this.mayDefer || !tryStart(args, check)) return host(op, args, check);
    const result: Partial<ExecManyResult> = (this.running = {});
    const wait = (): void => { if (this.running === result) this.wait(); };
    return {
      get affected() {
        wait();
        return result.affected;
      },
      get rejected() {
        wait();
        return result.rejected;
      },
    };
  }
}
