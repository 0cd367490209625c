// What all runs of an integration share. Deriving it for each message would cost more than mapping the message.
import { remembers } from "./changed";
import { groupedPhase, hasFormerOrder } from "./formerorder";
import type { Begun } from "./ledger";
import { isMirror, type Mirroring } from "./mirror";
import { mayMark, type Phase, phasesOf, targetsOf } from "./order";
import { overwrites } from "./outdated";
import { type Outlet, outletOf } from "./outlet";
import type { Integration, RunInfo } from "./types";

export class Plan {
  readonly overwrites: boolean;
  readonly remembers: boolean;
  readonly mirrors: boolean;
  readonly mirrorKeys: Mirroring["keys"][];
  /** It is false only for a run that has the order of an earlier release. */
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
  /** The tables on the connection of the job's query. */
  readonly marking: Outlet[];

  private readonly basis: Integration;
  private former: Plan | undefined;

  constructor(integration: Integration, isListed = true) {
    const { targets } = integration;
    this.basis = { ...integration, targets: [...targets] };
    this.overwrites = overwrites(integration);
    this.remembers = remembers(integration);
    this.mirrors = targets.some(({ writer }) => isMirror(writer));
    this.mirrorKeys = targets.flatMap(({ writer }) => (isMirror(writer) && !writer.mirroring!.steps ? [writer.mirroring!.keys] : []));
    this.isListed = isListed;
    this.hasResponses = targets.some(({ response }) => response);
    this.outlets = targets.map(outletOf);
    this.phases = isListed ? phasesOf(this.outlets) : [groupedPhase(this.outlets)];
    this.ordered = this.phases.flatMap(targetsOf);
    this.tableStages = this.phases.flatMap(({ stages }) => stages).filter(([first]) => first!.writer.kind === "table");
    this.files = this.phases.flatMap(({ files }) => files);
    this.collecting = this.phases.at(-1)!.files.map(({ index }) => index);
    this.marking = this.outlets.filter((outlet) => mayMark(integration, outlet));
  }

  /** Returns the plan for the attempts of a run. */
  of(begun: Begun): Plan {
    return hasFormerOrder(this.basis, begun) ? (this.former ??= new Plan(this.basis, false)) : this;
  }

  /** Returns the tables that can mark the query's rows in a run. */
  markingIn(run: RunInfo): Outlet[] {
    return run.markingConnections?.length ? this.outlets.filter((outlet) => mayMark(this.basis, outlet, run)) : this.marking;
  }

  /** An edited package can replace parts of its integration between two runs. */
  describes({ source, steps, targets }: Integration): boolean {
    const { basis, outlets } = this;
    if (source !== basis.source || steps !== basis.steps || targets.length !== outlets.length) return false;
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
