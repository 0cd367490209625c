// What all runs of an integration share. Deriving it for each message would cost more than mapping the message.
import { remembers } from "./changed";
import { isMirror, type Mirroring } from "./mirror";
import { isListed, mayMark, type Phase, phasesOf, targetsOf } from "./order";
import { overwrites } from "./outdated";
import { type Outlet, outletOf } from "./outlet";
import type { Integration } from "./types";

export class Plan {
  readonly overwrites: boolean;
  readonly remembers: boolean;
  readonly mirrors: boolean;
  readonly mirrorKeys: Mirroring["keys"][];
  readonly isListed: boolean;
  readonly hasResponses: boolean;
  /** In the order of the list. A VM runs one attempt at a time, and each resets them. */
  readonly outlets: Outlet[];
  readonly phases: Phase<Outlet>[];
  /** In the order of delivery. */
  readonly ordered: Outlet[];
  readonly tableStages: Outlet[][];
  /** The files and mails of the whole run. */
  readonly files: Outlet[];
  /** The indexes of those that are delivered at the end of the run. */
  readonly collecting: number[];
  /** The tables that can mark the query's rows. */
  readonly marking: Outlet[];

  private readonly basis: Integration;

  constructor(integration: Integration) {
    const { targets } = integration;
    this.basis = { ...integration, targets: [...targets] };
    this.overwrites = overwrites(integration);
    this.remembers = remembers(integration);
    this.mirrors = targets.some(({ writer }) => isMirror(writer));
    this.mirrorKeys = targets.flatMap(({ writer }) => (isMirror(writer) && !writer.mirroring!.steps ? [writer.mirroring!.keys] : []));
    this.isListed = isListed(integration);
    this.hasResponses = targets.some(({ response }) => response);
    this.outlets = targets.map(outletOf);
    this.phases = phasesOf(integration, this.outlets);
    this.ordered = this.phases.flatMap(targetsOf);
    this.tableStages = this.phases.flatMap(({ stages }) => stages).filter(([first]) => first!.writer.kind === "table");
    this.files = this.phases.flatMap(({ files }) => files);
    this.collecting = this.phases.at(-1)!.files.map(({ index }) => index);
    this.marking = this.outlets.filter((outlet) => mayMark(integration, outlet));
  }

  /** An edited package can replace parts of its integration between two runs. */
  describes({ source, steps, targets, order }: Integration): boolean {
    const { basis, outlets } = this;
    if (source !== basis.source || steps !== basis.steps || order !== basis.order || targets.length !== outlets.length) return false;
    for (let i = 0; i < targets.length; i++) {
      if (targets[i] !== basis.targets[i] || targets[i]!.writer !== outlets[i]!.writer) return false;
    }
    return true;
  }
}

const plans = new WeakMap<Integration, Plan>();

export function planOf(integration: Integration): Plan {
  let plan = plans.get(integration);
  if (plan?.describes(integration)) return plan;
  plan = new Plan(integration);
  plans.set(integration, plan);
  return plan;
}
