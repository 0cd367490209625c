// Earlier releases wrote the tables of a connection together, and the files of the whole run last. A run that began
// like that must finish like that, because its files have no marks per record, and would be delivered again.
import type { Identity } from "./identity";
import type { Begun } from "./ledger";
import { mayMark, type Phase, shareTransaction } from "./order";
import type { Integration, Target } from "./types";

/** Moves each table to the first one of its connection, and the files of the whole run to the end. */
export function groupedPhase<T extends Target>(targets: readonly T[]): Phase<T> {
  const phase: Phase<T> = { stages: [], files: [] };
  for (const target of targets) {
    const shared = target.writer.kind === "run" ? phase.files : phase.stages.find(([first]) => shareTransaction(first!, target));
    if (shared) shared.push(target);
    else phase.stages.push([target]);
  }
  return phase;
}

/** In the listed order, a file that another target follows has parts from the start of its run. */
function beganGrouped(targets: readonly Target[], stored: Identity[]): boolean {
  const known = targets.flatMap((target) => {
    const identity = stored.find(({ name }) => name === target.name);
    return identity ? [{ target, identity }] : [];
  });
  return known.slice(0, -1).some(({ target, identity }) => target.writer.kind === "run" && identity.state?.parts === undefined);
}

/** Reports whether a run has the former order. During an upgrade, a member of the previous release may continue it. */
export function hasFormerOrder(integration: Integration, { targets: stored, upgrading }: Begun): boolean {
  if (stored === undefined && !upgrading) return false;
  const { targets, order, sdkLevel } = integration;
  const wasAlwaysListed = order === "listed" || targets.some((target) => target.response !== undefined || mayMark(integration, target));
  if (wasAlwaysListed) return false;
  return (upgrading === true && sdkLevel !== 3) || beganGrouped(targets, stored ?? []);
}
