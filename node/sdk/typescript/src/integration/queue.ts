// The queue of a target: the run stores its results in a topic, and a service of the same package delivers them.
import { type Ctx, ServiceError } from "@signalbox/sdk";
import { Incomplete, Invalid } from "./errors";
import { extendedIntent, withIntent } from "./intent";
import { ledger } from "./node";
import { checkNoBlob, rejecting, unsendable } from "./refusal";
import { run } from "./run";
import type { Counts, Data, Integration, RequestWriter, Target, Writer } from "./types";

/** What both ends of a queue know. Its messages are `{ [kind]: result }`, with `remembered` after the step `changed`. */
export interface QueueOptions {
  /** Of its topic and its service. */
  name: string;
  /** Of the target, such as hl7. */
  kind: string;
  /** It must deliver one result at a time. */
  writer: Writer;
}

/** The delivering end of a queue. */
export interface Queue extends QueueOptions {
  /** With `stop`, later messages wait until a rejected one is resent or discarded. */
  onReject?: "continue" | "stop";
  /** Names the connection for the flow map, for promotion and for rate limits. It is not called. */
  uses?: (ctx: Ctx) => unknown;
}

/** Stores each result in a queue. It is checked and previewed as without one. */
export function toQueue({ name, kind, writer }: QueueOptions): Writer {
  const { checkPreview, show } = writer;
  return withIntent({
    kind: "request",
    check(result) {
      writer.check?.(result);
      checkNoBlob(result);
    },
    ...(checkPreview && { checkPreview }),
    ...(show && { show }),
    resource: (writer as RequestWriter).resource,
    start: ({ ctx }) => (result: Data, key: string, remembered?: string) => {
      rejecting(unsendable, () => ctx.publish(name, { [kind]: result, remembered }, { id: key }));
    },
  }, extendedIntent(writer, { queue: true }));
}

function resultOf(message: Data, kind: string): Data {
  if (message?.[kind] === undefined) throw new Invalid(`the message has no member ${kind}, so it was not mapped for this type of target; restore the target's type, or discard the message`);
  return message[kind];
}

/** The integrations that deliver a queue, and what is known of the current message. */
interface Sender {
  plain: Integration;
  /** For a message with a remembered key. */
  keyed: Integration;
  /** The ID of that key, and the result's place among those of its record. */
  remembered: string | undefined;
  rejection: Invalid | undefined;
}

const senders = new WeakMap<Queue, Sender>();

function newSender({ name, kind, writer, onReject = "continue" }: Queue): Sender {
  const { resource } = writer as RequestWriter;
  const forget = (): void => {
    if (sender.remembered !== undefined) ledger.forgetQueued({ key: sender.remembered.split("/")[0]! });
  };
  const start: RequestWriter["start"] = (info) => {
    const send = (writer as RequestWriter).start(info);
    return (result, key) => {
      if (info.overwritesNewer) forget();
      try {
        send(result, key);
      } catch (error) {
        if (error instanceof Invalid) forget();
        // The receiver may have an incomplete delivery, so no later message may follow it.
        if (error instanceof Invalid && !(error instanceof Incomplete)) sender.rejection = error;
        throw error;
      }
    };
  };
  const integrationOf = (overwritten: RequestWriter["resource"]): Integration => {
    const observed = withIntent({ ...writer, kind: "request", start, resource: overwritten }, extendedIntent(writer, { on_reject: onReject }));
    const target: Target = { name, map: (message) => [resultOf(message, kind)], writer: observed };
    return { name, source: (_, input) => [{ records: [input] }], targets: [target], onInvalid: "fail" };
  };
  const keyed = integrationOf({ name: resource?.name ?? name, keyOf: (result) => resource?.keyOf(result) ?? sender.remembered });
  const sender: Sender = { plain: integrationOf(resource), keyed, remembered: undefined, rejection: undefined };
  return sender;
}

/**
 * Delivers one message of a queue. It is a run of its own, so a redelivery after a crash is skipped. Every final
 * failure pauses the queue's channel, except a rejection with `continue` in its details.
 */
export function deliverQueued(ctx: Ctx, input: unknown, queue: Queue): Counts {
  const sender = senders.get(queue) ?? newSender(queue);
  senders.set(queue, sender);
  const remembered: unknown = (input as Data)?.remembered;
  sender.remembered = typeof remembered === "string" ? remembered : undefined;
  try {
    return run(ctx, input, sender.remembered === undefined ? sender.plain : sender.keyed);
  } catch (error) {
    const { rejection } = sender;
    if (rejection === undefined || !ServiceError.is(error) || error.code !== "invalid_record") throw error;
    throw new ServiceError("receiver_rejected", rejection.message, 422, { continue: queue.onReject !== "stop" });
  } finally {
    sender.rejection = undefined;
  }
}
