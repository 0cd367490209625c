// Commits what a job's query writes only after its rows were delivered.
import { ServiceError, type SqlExecutor } from "@signalbox/sdk";
import { marksEarly } from "./dependencies";
import { lookupWrites } from "./lookupeffect";
import { dialectOf } from "./node";
import { mayMark } from "./order";
import { OtherConnections } from "./otherconnections";
import { detailsOf } from "./refusal";
import { changesRows, isQuery } from "./sqltext";
import { withTransaction } from "./transaction";
import type { Batch, Integration, RunInfo } from "./types";

/**
 * The result of these statements changes when the transaction writes, also in a function or procedure. In the other
 * databases, a SELECT cannot write.
 */
const writeProbes: { [dialect: string]: string } = {
  postgres: "SELECT txid_current_if_assigned() AS id",
  mysql: "SHOW SESSION STATUS WHERE Variable_name REGEXP '^Com_(insert|update|delete|replace)'",
};

/** PostgreSQL's SQLSTATE for a procedure that commits inside a transaction. */
const invalidTermination = "2D000";
/** Its SQLSTATE for a prepared statement whose table has changed. The connector retries that only outside a transaction. */
const outdatedPlan = "0A000";

/** The database lacks the function or statement of the probe, as some that only speak the same protocol do. */
class NoProbe extends Error {}

function startProbe(tx: SqlExecutor, probe: string | undefined): () => boolean {
  if (probe === undefined) return () => true;
  const read = (): string => JSON.stringify(tx.query(probe));
  try {
    const before = read();
    return () => read() !== before;
  } catch (error) {
    throw ServiceError.is(error, "sql_failed") ? new NoProbe() : error;
  }
}

type Deliver = (run: RunInfo, batches: Iterable<Batch>) => void;

class QueryRun {
  private readonly run: RunInfo;
  private readonly integration: Integration;
  private readonly deliver: Deliver;
  private readonly connection: string;
  private readonly dialect: string;
  private readonly isQuery: boolean;
  /** The statement or a lookup writes, or a target marks its rows before the others have them. */
  private readonly writes: boolean;
  /** The text of the statement shows no write. */
  private readonly isRepeatable: boolean;
  /** The procedure has committed its own changes. */
  private hasCommitted = false;

  constructor(run: RunInfo, integration: Integration, deliver: Deliver) {
    const { connection, sql } = integration.source.query!;
    this.run = run;
    this.integration = integration;
    this.deliver = deliver;
    this.connection = connection;
    this.dialect = dialectOf(connection);
    this.isQuery = isQuery(sql);
    this.isRepeatable = this.isQuery && !changesRows(sql);
    this.writes = changesRows(sql) || marksEarly(run, integration, connection) || lookupWrites(run, integration, connection);
  }

  execute(): void {
    const undelivered = this.read(this.writes ? undefined : writeProbes[this.dialect]);
    if (undelivered) this.deliver({ ...this.run, consumes: this.hasCommitted }, undelivered);
  }

  /** Returns the rows, unless it has delivered them inside the query's transaction. */
  private read(probe: string | undefined, isRetry = false): Iterable<Batch> | undefined {
    const { run, connection } = this;
    const { source } = this.integration;
    if (this.isQuery && !this.writes && probe === undefined) return source(run, undefined);
    let delivering = false;
    try {
      return run.ctx.conn.sql(connection).transaction((tx: SqlExecutor) => {
        const mayHaveWritten = startProbe(tx, probe);
        // A probe that finds a write shows that the statement consumes its rows.
        const inside: RunInfo = { ...withTransaction(run, connection, tx), consumes: probe !== undefined || !this.isRepeatable };
        const batches = source(inside, undefined);
        if (!mayHaveWritten()) return { batches };
        delivering = true;
        this.deliver(inside, batches);
        return undefined;
      })?.batches;
    } catch (error) {
      if (error instanceof NoProbe) return this.read(undefined);
      const sqlstate: unknown = delivering ? undefined : detailsOf(error).sqlstate;
      if (sqlstate === outdatedPlan && !isRetry) return this.read(probe, true);
      if (sqlstate !== invalidTermination) throw error;
      run.ctx.log.warn("the query's procedure commits its own changes, so its rows are lost if their delivery fails; remove its COMMIT", { connection });
      this.hasCommitted = true;
      return source(run, undefined);
    }
  }
}

/**
 * Passes the rows of the integration's query to `deliver`. If rows are marked before they are delivered, on whichever
 * connection, it runs inside the transactions that mark them. Those are rolled back if it throws.
 */
export function deliverQuery(outside: RunInfo, integration: Integration, deliver: Deliver): void {
  const others = new OtherConnections(outside, integration);
  const run = { ...outside, markingConnections: others.marking };
  // These run outside the transactions, because MySQL commits before it creates a table.
  for (const target of integration.targets) if (target.writer.kind === "table" && mayMark(integration, target, run)) target.writer.prepare?.(run);
  new QueryRun(run, integration, (inside, batches) => { others.hold(inside, (held) => { deliver(held, batches); }); }).execute();
}
