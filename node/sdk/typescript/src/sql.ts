import type { Host } from "./host";
import { Outgoing } from "./outgoing";
import type { Row, SqlChange, SqlConnection, SqlParams, SqlRows, SqlStatement } from "./sqltypes";

/** Runs sql.one and gives its row or null, or sql.query and gives its rows. */
export type Ask = (one: boolean, connection: string, sql: string, params: SqlParams | undefined, most?: number) => unknown;

/** Queries as other operations of a host. */
export const askOf = (host: Host): Ask => (one, connection, sql, params, most) =>
  one ? host("sql.one", { connection, sql, params }) : (host("sql.query", { connection, sql, params, max_rows: most }) as SqlRows).rows;

interface RawChange {
  affected: number;
  last_id?: number | string | null;
}

const change = (raw: RawChange): SqlChange => ({ affected: raw.affected, lastId: raw.last_id ?? null });

export class SqlOutgoing extends Outgoing implements SqlConnection {
  private readonly ask: Ask;

  constructor(connection: string, host: Host, ask: Ask) {
    super(connection, host);
    this.ask = ask;
  }

  query<R = Row>(sql: string, params?: SqlParams, options?: { maxRows?: number }): R[] {
    return this.ask(false, this.connection, sql, params, options?.maxRows) as R[];
  }

  one<R = Row>(sql: string, params?: SqlParams): R | null {
    return this.ask(true, this.connection, sql, params) as R | null;
  }

  exec(sql: string, params?: SqlParams): SqlChange {
    return change(this.run("sql.exec", { connection: this.connection, sql, params }) as RawChange);
  }

  transaction(statements: readonly SqlStatement[]): any {
    const asked = statements.map(({ maxRows, ...rest }) => ({ ...rest, max_rows: maxRows }));
    const results = this.run("sql.transaction", { connection: this.connection, statements: asked }) as (RawChange | SqlRows)[];
    return results.map((r) => ("rows" in r ? r : change(r)));
  }
}

/** The classes of this file, for the engine to freeze. */
export const sqlClasses: readonly (abstract new (...args: any[]) => object)[] = [SqlOutgoing];
