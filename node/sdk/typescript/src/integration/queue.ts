// The queue of a target: the run stores its results in a topic, and a service of the same package delivers them.
import { type Ctx, ServiceError } from "@signalbox/sdk";
import { Incomplete, Invalid } from "./errors";
import { extendedIntent, withIntent } from "./intent";
import { checkNoBlob, rejecting, unsendable } from "./refusal";
import { run } from "./run";
import type { Counts, Data, Integration, RequestWriter, Target, Writer } from "./types";

/** What both ends of a queue know. Its messages are `{ [kind]: result }`. */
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
    start: ({ ctx }) => (result: Data, key: string) => {
      rejecting(unsendable, () => ctx.publish(name, { [kind]: result }, { id: key }));
    },
  }, extendedIntent(writer, { queue: true }));
}

function resultOf(message: Data, kind: string): Data {
  if (message?.[kind] === undefined) throw new Invalid(`the message has no member ${kind}, so it was not mapped for this type of target; restore the target's type, or discard the message`);
  return message[kind];
}

/** The integration that delivers a queue, and its receiver's rejection of the current message. */
interface Sender {
  integration: Integration;
  rejection: Invalid | undefined;
}

const senders = new WeakMap<Queue, Sender>();

function newSender({ name, kind, writer, onReject = "continue" }: Queue): Sender {
  const start: RequestWriter["start"] = (info) => {
    const send = (writer as RequestWriter).start(info);
    return (result, key) => {
      try {
        send(result, key);
      } catch (error) {
        // The receiver may have an incomplete delivery, so no later message may follow it.
        if (error instanceof Invalid && !(error instanceof Incomplete)) sender.rejection = error;
        throw error;
      }
    };
  };
  const observed = withIntent({ ...writer, kind: "request", start }, extendedIntent(writer, { on_reject: onReject }));
  const target: Target = { name, map: (message) => [resultOf(message, kind)], writer: observed };
  const sender: Sender = { integration: { name, source: (_, input) => [{ records: [input] }], targets: [target], onInvalid: "fail" }, rejection: undefined };
  return sender;
}

/**
 * Delivers one message of a queue. It is a run of its own, so a redelivery after a crash is skipped. Every final
 * failure pauses the queue's channel, except a rejection with `continue` in its details.
 */
export function deliverQueued(ctx: Ctx, input: unknown, queue: Queue): Counts {
  const sender = senders.get(queue) ?? newSender(queue);
  senders.set(queue, sender);
  try {
    return run(ctx, input, sender.integration);
  } catch (error) {
    const { rejection } = sender;
    if (rejection === undefined || !ServiceError.is(error) || error.code !== "invalid_record") throw error;
    throw new ServiceError("receiver_rejected", rejection.message, 422, { continue: queue.onReject !== "stop" });
  } finally {
    sender.rejection = undefined;
  }
}
