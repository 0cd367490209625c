// What the statement of a lookup does in addition to returning rows. The node decides that, with the database's catalog.
import { catalogOf, commitsItself } from "./dependencies";
import { dialectOf, type Effect, judgeStatement } from "./node";
import type { Integration, RunInfo, Statement } from "./types";

/** A small message is a whole run, and must not cost a query of the catalog. */
const validFor = 5000;

const judged = new WeakMap<Statement, { effect: Effect; at: number }>();

export function effectOf(run: RunInfo, statement: Statement): Effect {
  const { connection, sql } = statement;
  // Neither commits anything, so they need no catalog. A rehearsal ends at the first write, and reads whole files.
  if (run.preview) return judgeStatement({ sql });
  if (run.rehearsal) return judgeStatement({ sql, catalog: { views: [], writing: [] } });
  const known = judged.get(statement);
  if (known && Math.abs(Date.now() - known.at) < validFor) return known.effect;
  const effect = judgeStatement({ sql, dialect: dialectOf(connection), catalog: catalogOf(run, statement) });
  judged.set(statement, { effect, at: Date.now() });
  return effect;
}

export const statementsOf = ({ steps = [] }: Integration): Statement[] => steps.flatMap((step) => ("query" in step && step.query ? [step.query] : []));

/** Reports whether a lookup on a connection can write, and can do so in a transaction. */
export function lookupWrites(run: RunInfo, integration: Integration, connection: string): boolean {
  const writing = statementsOf(integration).filter((statement) => statement.connection === connection && effectOf(run, statement) === "writes");
  if (!writing.some((statement) => commitsItself(run, statement))) return writing.length > 0;
  run.ctx.log.warn("a lookup's procedure commits its own changes, so they stay if the delivery fails; remove its COMMIT", { connection });
  return false;
}
