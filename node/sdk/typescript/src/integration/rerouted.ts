import type { Item } from "./item";
import type { Outlet } from "./outlet";

/** Rejects the records that an earlier attempt has delivered along another route than they would take now. */
export function rejectRerouted(outlets: Outlet[], items: Item[], strict: boolean, producer?: Outlet): void {
  const isMapped = ({ late }: Outlet): boolean => !late || outlets.slice(0, (producer?.index ?? -1) + 1).some(({ name }) => name === late.after);
  const routes = outlets.filter(({ conditional, otherwise }) => conditional === true || otherwise === true).filter(isMapped);
  if (routes.length < 2) return;
  for (const item of items) {
    if (item.problem || item.listed || !item.delivered || !item.results) continue;
    const left = routes.find(({ name, index }) => item.delivered!.includes(name) && item.results![index]!.length === 0);
    const joined = left && routes.find(({ name, index }) => !item.delivered!.includes(name) && item.results![index]!.length > 0);
    if (!left || !joined) continue;
    const advice = strict ? "restore the conditions, then resend" : "resend it to deliver it there too, or discard it";
    item.problem = { stage: `targets.${joined.name}`, line: item.line, reason: `it was delivered to ${left.name}, but its route has changed to ${joined.name} since; ${advice}` };
  }
}
