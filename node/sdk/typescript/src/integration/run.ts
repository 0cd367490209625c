// The entries into the node's loop.
import type { Ctx } from "@signalbox/sdk";
import { ask, define, Definition } from "./bridge";
import { Description, integrationForm, queueForm } from "./describe";
import type { Queue } from "./targetoptions";
import type { Counts, Data, Integration, Meta, Preview } from "./types";

const forms = { integration: integrationForm, queue: queueForm };

/** It describes a copy, because QuickJS never frees the entry of a WeakMap whose value refers to its key. */
interface Described {
  copy: Data;
  description: Description;
  id: number;
}

/** Describing an integration for each message would cost more than mapping the message. */
const described = new WeakMap<object, Described>();

function isCurrent(part: Data, { copy, description }: Described): boolean {
  for (const name in { ...part, ...copy }) if (part[name] !== copy[name]) return false;
  return description.isCurrent;
}

/** Sends a request about an integration or a queue. */
function request(op: string, ctx: Ctx, part: object, args: unknown[]): Data {
  const kind = op === "deliverQueued" ? "queue" : "integration";
  let known = described.get(part);
  if (known === undefined || !isCurrent(part, known)) {
    const description = new Description(new Definition());
    const copy = { ...part };
    known = { copy, description, id: define(kind, () => [forms[kind](copy, description)], description.definition) };
    described.set(part, known);
  }
  return ask([op, known.id, ...args], { ctx, definition: known.description.definition });
}

/** Reads the records of the input, passes them through the steps, and delivers them to the targets. */
export const run = (ctx: Ctx, input: unknown, integration: Integration): Counts => request("run", ctx, integration, [input]);

/**
 * Delivers one message of a queue. It is a run of its own, so a redelivery after a crash is skipped. Every final
 * failure pauses the queue's channel, except a rejection with `continue` in its details.
 */
export const deliverQueued = (ctx: Ctx, input: unknown, queue: Queue): Counts => request("deliverQueued", ctx, queue, [input]);

/** Returns what each step and target would get for some records, and writes nothing. It is meant for tests. */
export const preview = (ctx: Ctx, records: Data[], integration: Integration, meta: Partial<Meta> = {}): Preview =>
  request("preview", ctx, integration, [records, meta]);
