import { finite } from "./finite";
import type { Host } from "./host";
import { type Operated, operations } from "./operations";

/** The names of fields that the node calls otherwise: its own name, ours, and those within. */
export type Names = { readonly [node: string]: readonly [ours: string, within?: Names] };

/** Gives the fields of a value the names that the node has for them, or back. */
export function renamed(value: any, names: Names | undefined, forNode: boolean): any {
  if (names === undefined || typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((v) => renamed(v, names, forNode));
  const out = { ...value };
  for (const [node, [ours, within]] of Object.entries(names)) {
    const [from, to] = forNode ? [ours, node] : [node, ours];
    if (!(from in out)) continue;
    const field = renamed(out[from], within, forNode);
    delete out[from];
    out[to] = field;
  }
  return out;
}

/** The operations, by the method of ctx.conn that leads to them. */
const groups = new Map<string, string[]>();
for (const op in operations) {
  const group = op.slice(0, op.indexOf("."));
  groups.set(group, [...(groups.get(group) ?? []), op]);
}

type Method = (args?: object) => unknown;

function methods(ops: readonly string[], connection: string, host: Host): { readonly [verb: string]: Method } {
  const all: { [verb: string]: Method } = { ping: () => host("outgoing.ping", { connection }) };
  for (const op of ops) {
    const names = operations[op]!;
    all[op.slice(op.indexOf(".") + 1)] = (args) => {
      const result = host(op, { ...renamed(args, names.args, true), connection }, finite(args, connection));
      return renamed(result, names.result, false);
    };
  }
  return all;
}

/** The connections whose methods are their operations. */
export function operated(host: Host): Operated {
  const all: { [group: string]: (connection: string) => { readonly [verb: string]: Method } } = {};
  for (const [group, ops] of groups) all[group] = (connection) => methods(ops, connection, host);
  return all as unknown as Operated;
}
