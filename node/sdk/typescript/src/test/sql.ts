import type { Row, SqlChange, SqlParams } from "../sqltypes";
import type { Fakes } from "./fake";
import { copy, missing } from "./support";

/** Stands for the database behind an outgoing SQL connection: rows for queries, what changed for other statements. */
export type SqlFake = (sql: string, params: SqlParams) => readonly Row[] | Partial<SqlChange> | void;

/** The operations of faked SQL connections. */
export function sqlFakes(fakes: Fakes): { [op: string]: (args: any) => unknown } {
  const sql = (a: { connection: string; sql: string; params?: SqlParams }): readonly Row[] | Partial<SqlChange> => {
    const fake = fakes.conn?.sql?.[a.connection];
    if (fake === undefined) missing(`the SQL connection ${a.connection}`, `conn: { sql: { "${a.connection}": … } }`);
    return fake(a.sql, a.params ?? {}) ?? {};
  };
  const rows = (a: { connection: string; sql: string; params?: SqlParams }): Row[] => {
    const found = sql(a);
    if (!Array.isArray(found)) throw new Error(`the fake for the SQL connection ${a.connection} must return rows for a query`);
    return copy(found);
  };
  const changed = (a: { connection: string; sql: string; params?: SqlParams }): unknown => {
    const c = sql(a) as Partial<SqlChange>;
    return { affected: c.affected ?? 0, last_id: c.lastId ?? null };
  };
  return {
    "sql.query": (a) => ({ columns: [], rows: rows(a) }),
    "sql.one": (a) => rows(a)[0] ?? null,
    "sql.exec": changed,
    "sql.transaction": (a: { connection: string; statements: { sql: string; params?: SqlParams; query?: boolean }[] }) =>
      a.statements.map((s) => (s.query === true ? { columns: [], rows: rows({ ...a, ...s }) } : changed({ ...a, ...s }))),
  };
}
