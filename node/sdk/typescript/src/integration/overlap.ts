// Lets the script read and map a batch while the previous one is written. Any operation that could affect or observe
// that write first settles it, so other systems and the ledger see the same sequence as without the overlap.
import { computes } from "./computes";

interface Engine {
  __signalbox: { watchHost: (watch: ((op: string) => void) | undefined) => void };
}

/** The answer by operation, because a mapping can run several for each record. */
const known = new Map<string, boolean>();

function isIndependent(op: string): boolean {
  if (!known.has(op)) known.set(op, computes[op] ?? computes[op.split(".")[0]!] ?? false);
  return known.get(op)!;
}

const watchHost: Engine["__signalbox"]["watchHost"] = (watch) => { (globalThis as unknown as Engine).__signalbox.watchHost(watch); };

export class Overlap {
  private finish: (() => void) | undefined;
  private failure: { error: unknown } | undefined;

  /** Whether a deferred batch has failed. */
  get hasFailed(): boolean {
    return this.failure !== undefined;
  }

  /** Postpones the rest of a batch's delivery until `settle`, or until an operation depends on it. Call `end` afterwards. */
  defer(finish: () => void): void {
    this.finish = finish;
    this.watch();
  }

  /** Finishes the deferred batch, if there is one, and throws its error. */
  settle(): void {
    this.runDeferred();
    if (this.failure) throw this.failure.error;
  }

  /** Like `settle`, but permits operations again after a failure. */
  end(): void {
    this.runDeferred();
    if (!this.failure) return;
    watchHost(undefined);
    throw this.failure.error;
  }

  private runDeferred(): void {
    const { finish } = this;
    if (!finish) return;
    this.finish = undefined;
    watchHost(undefined);
    try {
      finish();
    } catch (error) {
      this.failure = { error };
      this.watch(); // a step can catch the error and continue
    }
  }

  private watch(): void {
    watchHost((op) => { this.beforeOperation(op); });
  }

  private beforeOperation(op: string): void {
    if (isIndependent(op)) return;
    this.runDeferred();
    // The batch's own error could be mistaken for that of the operation, or reject the current record.
    if (this.failure) throw new Error(`${op} was not run, because the previous batch has failed`);
  }
}
