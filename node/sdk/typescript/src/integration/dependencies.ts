// Finds out from the database's catalog what a statement or a table reaches, and whether that changes what a job's query returns.
import { ServiceError } from "@signalbox/sdk";
import { dialectOf, isFakeDatabase, type StatementCatalog } from "./node";
import { connectionOf } from "./order";
import { endsTransaction, isQuery, mentions } from "./sqltext";
import { recoverably } from "./transaction";
import type { Integration, RunInfo, Statement, Target } from "./types";

/** An object through which a statement reaches others. */
interface Link {
  name: string;
  /** Text that names the others. It is null if they are unknown. */
  reaches: string | null;
  /** 1 for a routine that may write. */
  writes: number;
}

/** The queries for the links whose name is part of :text. */
interface Catalog {
  /** Views, routines and row-level security. */
  read: string;
  /** Triggers, writable views, partitions and cascading foreign keys. */
  write: string;
  /** Procedures and their bodies, if one that commits fails inside a transaction. */
  call?: string;
}

const postgres: Catalog = {
  read: `SELECT relname::text AS name, CASE WHEN relkind = 'v' THEN pg_get_viewdef(oid) END AS reaches, 0 AS writes FROM pg_class
      WHERE (relkind IN ('v', 'f') OR relrowsecurity) AND strpos(lower(:text), lower(relname)) > 0
        AND relnamespace NOT IN ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
    UNION ALL SELECT proname::text, NULL, (provolatile = 'v')::int FROM pg_proc
      WHERE provolatile <> 'i' AND pronamespace <> 'pg_catalog'::regnamespace AND strpos(lower(:text), lower(proname)) > 0`,
  write: `SELECT relname::text AS name, other::regclass::text AS reaches, 0 AS writes FROM pg_class JOIN (
      SELECT tgrelid AS id, NULL::oid AS other FROM pg_trigger WHERE NOT tgisinternal
      UNION ALL SELECT oid, NULL FROM pg_class WHERE relhasrules OR relkind = 'f'
      UNION ALL SELECT inhrelid, inhparent FROM pg_inherits
      UNION ALL SELECT inhparent, inhrelid FROM pg_inherits
      UNION ALL SELECT confrelid, conrelid FROM pg_constraint WHERE confdeltype IN ('c', 'n', 'd') OR confupdtype IN ('c', 'n', 'd')
    ) links ON id = pg_class.oid WHERE strpos(lower(:text), lower(relname)) > 0`,
  call: "SELECT proname::text AS name, prosrc AS reaches, 1 AS writes FROM pg_proc WHERE prokind = 'p' AND strpos(lower(:text), lower(proname)) > 0",
};

// MySQL hides the objects for which the user has no privilege, so the definition of a view would prove nothing.
const mysqlViews = "SELECT table_name AS name, NULL AS reaches, 0 AS writes FROM information_schema.tables WHERE table_type = 'VIEW' AND table_schema <> 'sys'";
const mysql: Catalog = {
  read: `SELECT * FROM (${mysqlViews}
    UNION ALL SELECT routine_name, NULL, sql_data_access NOT IN ('NO SQL', 'READS SQL DATA') FROM information_schema.routines WHERE routine_schema <> 'sys'
    ) links WHERE instr(lower(:text), lower(name)) > 0`,
  write: `SELECT * FROM (${mysqlViews}
    UNION ALL SELECT event_object_table, NULL, 0 FROM information_schema.triggers
    UNION ALL SELECT referenced_table_name, table_name, 0 FROM information_schema.referential_constraints
      WHERE delete_rule NOT IN ('RESTRICT', 'NO ACTION') OR update_rule NOT IN ('RESTRICT', 'NO ACTION')
    ) links WHERE instr(lower(:text), lower(name)) > 0`,
};

const sqlite: Catalog = {
  read: "SELECT name, sql AS reaches, 0 AS writes FROM sqlite_schema WHERE type = 'view' AND instr(lower(:text), lower(name)) > 0",
  write: `SELECT * FROM (SELECT tbl_name AS name, NULL AS reaches, 0 AS writes FROM sqlite_schema WHERE type = 'trigger'
    UNION ALL SELECT k."table", s.name, 0 FROM sqlite_schema s, pragma_foreign_key_list(s.name) k
      WHERE s.type = 'table' AND (k.on_delete NOT IN ('RESTRICT', 'NO ACTION') OR k.on_update NOT IN ('RESTRICT', 'NO ACTION'))
    ) WHERE instr(lower(:text), lower(name)) > 0`,
};

const catalogs: { [dialect: string]: Catalog } = { postgres, mysql, sqlite };

/** Stands for the links of a catalog that cannot be read. */
const unknown: Link = { name: "", reaches: null, writes: 1 };

/** Returns the links that start at a name in `start`, and those that follow from them. */
function follow(run: RunInfo, connection: string, kind: keyof Catalog, start: string): Link[] {
  const sql = catalogs[dialectOf(connection)]?.[kind];
  if (sql === undefined || isFakeDatabase(connection)) return [];
  try {
    for (let links: Link[] = []; ;) {
      const text = [start, ...links.map(({ reaches }) => reaches ?? "")].join("\n");
      const found = recoverably(run, connection, (db) => db.query<Link>(sql, { text })).filter(({ name }) => mentions(text, name));
      if (found.length <= links.length) return links;
      links = found;
    }
  } catch (error) {
    if (ServiceError.is(error, "sql_failed")) return [unknown];
    throw error;
  }
}

/** Returns the name of a table as PostgreSQL prints it, without its schema and quotes. */
const unqualified = (name: string): string => name.replace(/^.*\.|"/g, "");

/** Reports whether writing a table of its database can hide rows from the job's query. It is false only if the catalog rules that out. */
export function affectsQuery(run: RunInfo, integration: Integration, target: Target): boolean {
  if (target.writer.kind !== "table") return false;
  const { connection, sql } = integration.source.query!;
  const { table } = target.writer;
  if (table === undefined || mentions(sql, table)) return true;
  const read = follow(run, connection, "read", sql);
  const written = follow(run, target.writer.connection, "write", table);
  if ([...read, ...written].some(({ reaches }) => reaches === null)) return true;
  const text = [sql, ...read.map(({ reaches }) => reaches)].join("\n");
  return [table, ...written.map(({ reaches }) => unqualified(reaches!))].some((name) => mentions(text, name));
}

/** Reports whether a table on a connection can hide rows from the job's query before a later target on another one has them. */
export function marksEarly(run: RunInfo, integration: Integration, connection: string): boolean {
  const { targets } = integration;
  const last = targets.findLastIndex((target) => connectionOf(target) !== connection);
  return targets.slice(0, Math.max(last, 0)).some((target) => connectionOf(target) === connection && affectsQuery(run, integration, target));
}

/** Returns undefined if the database has no catalog that can be read. */
export function catalogOf(run: RunInfo, { connection, sql }: Statement): StatementCatalog | undefined {
  if (catalogs[dialectOf(connection)] === undefined) return undefined;
  const links = follow(run, connection, "read", sql);
  if (links.includes(unknown)) return undefined;
  return { views: links.flatMap(({ reaches }) => reaches ?? []), writing: links.filter(({ writes }) => Number(writes) === 1).map(({ name }) => name) };
}

/** Reports whether a statement calls a procedure that ends its transaction. */
export const commitsItself = (run: RunInfo, { connection, sql }: Statement): boolean =>
  !isQuery(sql) && follow(run, connection, "call", sql).some(({ reaches }) => endsTransaction(reaches ?? ""));
