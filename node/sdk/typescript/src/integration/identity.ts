// Recognizes the targets of earlier attempts in an integration that has changed since.
import { hash } from "@signalbox/sdk";
import { Invalid } from "./errors";
import type { Destination, Target } from "./types";

/** A target as a run or a rejection stores it. Marks and idempotency keys use its `id`, which never changes. */
export interface Identity extends Destination {
  id: string;
  name: string;
  /** It has received something. */
  used?: boolean;
  /** It is missing if a release that omitted nulls from requests has started the delivery. */
  sendsNulls?: boolean;
  /** The digest of the last input from which a resend delivered to it, and the number of results that resends added. */
  input?: string;
  added?: number;
  state?: RunState | undefined;
}

/** What applies to a target in one run. The resend of a rejected record does not inherit it. */
export interface RunState {
  /** The keys of the delivered parts of a file, and the part whose delivery has started. */
  parts?: string[];
  pending?: { key: string; results: number };
  /** The IDs of its results depend on their row, because a delivered row can be missing from the next attempt. */
  perRow?: boolean;
  /** The table was written in the listed order. An earlier release may have written it before the `overtaken` targets. */
  ordered?: boolean;
  overtaken?: string[];
}

type Trait = keyof Destination | "name";

const destination: Trait[] = ["kind", "connection", "address"];

/** What two versions of a target must share, strongest evidence first. */
const rules: Trait[][] = [
  [...destination, "mapping", "name"],
  [...destination, "mapping"],
  [...destination, "name"],
  destination,
  ["kind", "name", "address"],
  ["kind", "name", "connection"],
];

const alike = (list: Identity[], one: Identity, traits: Trait[]): Identity[] => list.filter((other) => traits.every((trait) => other[trait] === one[trait]));

function requireDistinct(removed: Identity, added: Identity[]): void {
  const start = `the target ${removed.name} has already received data`;
  const twins = alike(added, removed, destination).map(({ name }) => name);
  if (twins.length > 0) throw new Invalid(`${start}, and may now be ${twins.join(" or ")}; restore its name, then resend`);
  if (alike(added, removed, ["kind", "name"]).length === 0) return;
  throw new Invalid(`${start}, but its destination has changed; restore it, or rename the target to deliver everything to it, then resend`);
}

/** Gives each current target that matches an earlier one its ID. Returns the earlier ones without a match. */
function inherit(current: Identity[], earlier: readonly Identity[]): Identity[] {
  let [added, removed] = [current, [...earlier]];
  for (const traits of rules) {
    for (const one of added) {
      const [match, second] = alike(removed, one, traits);
      if (!match || second || alike(added, one, traits).length > 1) continue;
      if (one.kind === "sql" && one.address !== match.address) continue; // another table lacks the earlier rows
      Object.assign(one, { ...match, ...one, id: match.id });
      [added, removed] = [added.filter((other) => other !== one), removed.filter((other) => other !== match)];
    }
  }
  for (const one of removed) if (one.used) requireDistinct(one, added);
  return removed;
}

/** Spares each message a digest for each target. */
const derivedIDs = new WeakMap<Target, string>();

/** Derived, so that an idempotency key is the same after a crash that stored nothing. */
function derivedID(target: Target, { kind, connection, address, mapping }: Identity): string {
  let id = derivedIDs.get(target);
  if (id === undefined) {
    id = hash("sha256", JSON.stringify([kind, connection, address, mapping])).slice(0, 8);
    derivedIDs.set(target, id);
  }
  return id;
}

/** Returns the identity of each target, followed by those of removed targets. It throws Invalid instead of guessing. */
export function identifyTargets(targets: readonly Target[], earlier: readonly Identity[]): Identity[] {
  const current = targets.map(({ name, destination: own }): Identity => ({ id: "", name, ...(own ?? { kind: "", connection: name, address: name }) }));
  const all = earlier.length === 0 ? current : current.concat(inherit(current, earlier));
  for (let i = 0; i < current.length; i++) {
    const one = current[i]!;
    if (one.id !== "") continue;
    let id = derivedID(targets[i]!, one);
    while (all.some((other) => other.id === id)) id += "+";
    one.id = id;
    one.sendsNulls = true;
  }
  return all;
}
