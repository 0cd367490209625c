// Deletes the absent rows of a mirrored table. InnoDB checks foreign keys row by row, and cascades only 15 levels deep,
// so in MySQL the rows of a table that refers to itself are deleted from the leaves upwards.
import { ServiceError, type SqlExecutor } from "@signalbox/sdk";
import type { Mirroring } from "./mirror";
import type { Spool } from "./spool";
import { quoteName, quoteTable } from "./statements";
import type { Data, TableWriter } from "./types";

/** A column of a foreign key from a table to itself. */
interface Reference {
  foreign_key: string;
  child: string;
  parent: string;
  nullable: "YES" | "NO";
}

const inTable = (alias: string): string => `${alias}.table_schema = COALESCE(NULLIF(:schema, ''), DATABASE()) AND ${alias}.table_name = :name`;

const selfReferences = `SELECT k.constraint_name AS foreign_key, k.column_name AS child, k.referenced_column_name AS parent, c.is_nullable AS nullable
FROM information_schema.key_column_usage k JOIN information_schema.columns c ON c.column_name = k.column_name
WHERE ${inTable("k")} AND ${inTable("c")} AND k.referenced_table_schema = k.table_schema AND k.referenced_table_name = k.table_name`;

/** Each level reads the whole table, so deeper rows are detached instead, if their columns allow it. */
const maxLevels = 20;

const quoted = (name: string): string => quoteName(name, "mysql");

/** Returns the condition that no row refers to a row. DISTINCT makes MySQL copy the subquery, which may then read the same table. */
function isLeaf(table: string, references: Reference[]): string {
  return [...new Set(references.map((column) => column.foreign_key))].map((name) => {
    const columns = references.filter((column) => column.foreign_key === name);
    const children = `SELECT DISTINCT ${columns.map(({ child }, i) => `${quoted(child)} AS signalbox_child_${i}`).join(", ")} FROM ${table}`;
    return `NOT EXISTS (SELECT 1 FROM (${children}) AS signalbox_children WHERE ${columns.map(({ parent }, i) => `signalbox_child_${i} = ${quoted(parent)}`).join(" AND ")})`;
  }).join(" AND ");
}

/** Returns the number of deleted rows. It throws if a remaining row refers to one of them. */
export function deleteAbsent(tx: SqlExecutor, { name, key, statements: { isAbsent } }: Mirroring, absent: number): number {
  const table = quoteTable(name);
  const deleteAll = `DELETE FROM ${table} WHERE ${isAbsent}`;
  const references = name.driver === "mysql" ? tx.query<Reference>(selfReferences, { schema: name.schema ?? "", name: name.table }) : [];
  if (references.length === 0) return tx.exec(deleteAll).affected;
  const identifying = [...key, ...references.map(({ parent }) => parent)].map((column) => column.toLowerCase());
  const detachable = references.filter(({ child, nullable }) => nullable === "YES" && !identifying.includes(child.toLowerCase()));
  const deleteLeaves = `${deleteAll} AND ${isLeaf(table, references)}`;
  let rest = absent;
  for (let level = 0; rest > 0 && (level < maxLevels || detachable.length === 0); level++) {
    const { affected } = tx.exec(deleteLeaves);
    if (affected === 0) break;
    rest -= affected;
  }
  if (rest <= 0) return absent;
  // This also resolves a cycle, such as a root that is its own parent.
  if (detachable.length > 0) tx.exec(`UPDATE ${table} SET ${detachable.map(({ child }) => `${quoted(child)} = NULL`).join(", ")} WHERE ${isAbsent}`);
  tx.exec(deleteAll);
  return absent;
}

/** The removal does not make room for a record, whose rejection will end the run. */
export class StillBlocked extends Error {}

/** Writes the rows of the blocked records, which their delivery then repeats. */
export function requireRoom(tx: SqlExecutor, writer: TableWriter, blocked: Spool<Data[]>): void {
  try {
    for (const rows of blocked.drain()) writer.write(tx, rows);
  } catch (error) {
    throw writer.rejection(error) === undefined ? error : new StillBlocked();
  }
}

/** Explains an error that the rows have caused. */
export function removalFailure(writer: TableWriter, error: unknown): unknown {
  const reason = writer.rejection(error);
  if (reason === undefined) return error;
  const advice = "remove the rows that refer to it and resend the input, or deliver an input that has its key";
  return new ServiceError("removal_failed", `no row was removed from the table ${writer.table!}, because a foreign key or trigger protects one that the input lacks; ${advice}: ${reason}`, 409);
}
