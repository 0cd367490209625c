// The connections other than that of a job's query through which a run can mark the query's rows.
import { ServiceError } from "@signalbox/sdk";
import { affectsQuery, marksEarly } from "./dependencies";
import { lookupWrites, statementsOf } from "./lookupeffect";
import { dialectOf, isFakeDatabase } from "./node";
import { connectionOf } from "./order";
import { inQueryTransaction, withTransaction } from "./transaction";
import type { Integration, RunInfo, Target } from "./types";

/** Each returns a name that a database shares with its replicas, because a query often reads one of those. */
const databaseNames: { [dialect: string]: string } = {
  postgres: "SELECT system_identifier || ' ' || current_database() AS name FROM pg_control_system()",
  mysql: "SELECT database() AS name",
  sqlite: "SELECT file AS name FROM pragma_database_list WHERE seq = 0",
};

function readName(run: RunInfo, connection: string): string | undefined {
  const sql = databaseNames[dialectOf(connection)];
  try {
    return sql && (run.ctx.conn.sql(connection).query<{ name: string | null }>(sql)[0]?.name ?? undefined);
  } catch (error) {
    if (ServiceError.is(error, "sql_failed")) return undefined;
    throw error;
  }
}

export class OtherConnections {
  /** Those with a lookup that writes, or with a table that can hide rows from the query. */
  readonly marking: string[];

  private readonly run: RunInfo;
  private readonly integration: Integration;
  private readonly own: string;
  private readonly names = new Map<string, string | undefined>();
  /** One of them writes before the last target has the record. */
  private readonly writesEarly: boolean;

  /** It reads the catalogs, so no transaction may be open. */
  constructor(run: RunInfo, integration: Integration) {
    const { targets, source } = integration;
    this.run = run;
    this.integration = integration;
    this.own = source.query!.connection;
    const isOther = (connection: string | undefined): connection is string => connection !== undefined && connection !== this.own;
    const lookups = [...new Set(statementsOf(integration).map(({ connection }) => connection))].filter(isOther);
    const writing = lookups.filter((connection) => lookupWrites(run, integration, connection));
    // A single target is its own delivery.
    const marks = targets.length === 1 ? [] : targets.filter((target) => isOther(connectionOf(target)) && this.canMark(target));
    const tables = [...new Set(marks.map((target) => connectionOf(target)!))];
    this.marking = [...new Set([...tables, ...writing])];
    this.writesEarly = writing.length > 0 || tables.some((connection) => marksEarly(run, integration, connection));
    if (this.marking.length > 0) for (const connection of [this.own, ...this.marking]) this.nameOf(connection);
  }

  /** Runs a delivery. If anything is written before it, every connection that can mark rows is committed after it. */
  hold(run: RunInfo, deliver: (run: RunInfo) => void): void {
    if (this.marking.length === 0 || !(this.writesEarly || run.transaction)) {
      deliver(run);
      return;
    }
    // The last one is committed first: a failed commit must not leave marks for rows that its tables lack.
    const hasTables = this.integration.targets.some((target) => connectionOf(target) === this.own);
    const joins = hasTables && !inQueryTransaction(run, this.own);
    this.inTransactions(run, joins ? [...this.marking, this.own] : this.marking, deliver);
  }

  private inTransactions(run: RunInfo, [connection, ...rest]: string[], deliver: (run: RunInfo) => void): void {
    if (connection === undefined) {
      deliver(run);
      return;
    }
    // A SQLite file has one writer at a time, so its connections share a transaction.
    const file = dialectOf(connection) === "sqlite" ? this.nameOf(connection) : undefined;
    const shared = file === undefined ? undefined : [...(run.transaction ?? [])].find(([other]) => this.nameOf(other) === file)?.[1];
    if (shared) this.inTransactions(withTransaction(run, connection, shared), rest, deliver);
    else run.ctx.conn.sql(connection).transaction((tx) => { this.inTransactions(withTransaction(run, connection, tx), rest, deliver); });
  }

  private canMark(target: Target): boolean {
    const connection = connectionOf(target)!;
    if (isFakeDatabase(connection) || dialectOf(connection) !== dialectOf(this.own)) return false;
    return this.mayShareDatabase(target) && affectsQuery(this.run, this.integration, target);
  }

  private mayShareDatabase(target: Target): boolean {
    const [read, written] = [this.nameOf(this.own), this.nameOf(connectionOf(target)!)];
    if (read === undefined || written === undefined || read === written) return true;
    // A connection to MySQL reaches the other databases of its server too.
    const sql = this.integration.source.query!.sql.replaceAll("`", "").toLowerCase();
    return sql.includes(`${written.toLowerCase()}.`) || target.destination?.address.startsWith(`${read} `) === true;
  }

  private nameOf(connection: string): string | undefined {
    if (!this.names.has(connection)) this.names.set(connection, isFakeDatabase(connection) ? undefined : readName(this.run, connection));
    return this.names.get(connection);
  }
}
