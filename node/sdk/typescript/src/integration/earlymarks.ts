// Detects a run in which an earlier release has marked the query's rows before it delivered them.
import { affectsQuery } from "./dependencies";
import { Unrecoverable } from "./errors";
import { groupedPhase } from "./formerorder";
import type { Item } from "./item";
import { mayMark, targetsOf } from "./order";
import type { Outlet } from "./outlet";
import { type FileContext, hasJobFile } from "./runfile";
import type { Integration } from "./types";

export class EarlyMarks {
  private readonly tables: Outlet[];

  constructor(context: FileContext, integration: Integration, outlets: Outlet[]) {
    const order = targetsOf(groupedPhase(outlets));
    const mayLackRows = (outlet: Outlet): boolean => !mayMark(integration, outlet) && !(outlet.writer.kind === "run" && hasJobFile(context, outlet));
    this.tables = outlets.filter((outlet) => mayMark(integration, outlet));
    for (const table of this.tables) {
      const { identity } = table;
      if (!identity.used || identity.state?.ordered || !affectsQuery(context.run, integration, table)) continue;
      const overtaken = order.slice(order.indexOf(table)).filter(mayLackRows).map(({ name }) => name);
      identity.state = { ...identity.state, ordered: true, overtaken };
    }
  }

  /** Nothing is lost if the query still returns the rows that a table has received. */
  observe(items: Item[]): void {
    for (const { name, identity: { state } } of this.tables) {
      if (state?.overtaken && items.some((item) => item.delivered?.includes(name))) delete state.overtaken;
    }
  }

  /** Throws Unrecoverable if rows were marked that no attempt can read again. */
  requireNone(): void {
    const table = this.tables.find(({ identity }) => identity.state?.overtaken?.length);
    if (!table) return;
    throw new Unrecoverable(`an earlier release wrote rows of this run to ${table.name} before it delivered them to ${table.identity.state!.overtaken!.join(", ")}, `
      + "and the query no longer returns them; all other rows were delivered; check which rows did not arrive, reset their mark, and discard this run's unresolved message");
  }
}
