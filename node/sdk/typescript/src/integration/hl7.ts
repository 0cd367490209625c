// The target that sends HL7 messages over a TCP connection.
import { type Ctx, type Hl7Message, ServiceError } from "@signalbox/sdk";
import { conceal, shown } from "./confidential";
import { Incomplete, Invalid } from "./errors";
import { bytesOf, type Hl7Completion, withControlID, withSetIDs } from "./hl7output";
import { encodable } from "./hl7patch";
import { showHl7 } from "./hl7preview";
import { withIntent } from "./intent";
import { detailsOf, unsendable } from "./refusal";
import type { Data, Writer } from "./types";

/** The settings of an HL7 target. */
export interface Hl7TargetOptions extends Hl7Completion {
  connection: string;
  /** With `wait`, a message without an acknowledgement is an unknown outcome, and is not repeated. */
  onNoAck?: "retry" | "wait";
}

/** The codes with which a receiver rejects this message. AR and CE also report its own failures, so they are retried. */
const finalCodes = ["AE", "CR"];

/** The receiver has stored the message, but its second acknowledgement is missing. */
const statusUnconfirmed = 424;

/** Returns the error that rejects the record, or the given one if another attempt can succeed. */
function classify(connection: string, id: string, error: unknown): unknown {
  if (!ServiceError.is(error)) return error;
  const { outcome, code, text, retryable } = detailsOf(error);
  if (outcome === "unknown" && error.code === "outgoing_failed") {
    return new Incomplete(id, `${connection}: the receiver did not acknowledge the message, so it may have it; check there, then settle or release the unknown outcome`);
  }
  if (finalCodes.includes(code) && !retryable) return new Invalid(`${connection}: the receiver rejected the message with ${code}: ${text ? shown(text) : "no reason given"}`);
  return unsendable(error) || error.status === statusUnconfirmed ? new Invalid(conceal(error).message) : error;
}

function send(ctx: Ctx, { connection, onNoAck, setIDs, declareCharset }: Hl7TargetOptions, result: Hl7Message, key: string): void {
  const message = withSetIDs(result.segments[0]?.MSH?.[10] ? result : withControlID(result, key), setIDs);
  const id = `${key}@signalbox.invalid`;
  const internal = { of_target: true, ...(onNoAck === "wait" && { outcome_key: id }) };
  try {
    ctx.conn.tcp(connection).hl7({ message, ...(declareCharset && { declareCharset }), ...internal });
  } catch (error) {
    throw classify(connection, id, error);
  }
}

/** Sends each result, a parsed message, and waits for its acknowledgement. An empty MSH-10 is derived from the idempotency key. */
export const toHl7 = (options: Hl7TargetOptions): Writer => withIntent({
  kind: "request",
  check(message: Data) {
    if (!message[encodable]) bytesOf(message);
  },
  show: (message: Data) => showHl7(message, options),
  start: ({ ctx }) => (message: Hl7Message, key: string) => { send(ctx, options, message, key); },
}, { kind: "hl7", settings: { connection: options.connection, on_no_ack: options.onNoAck ?? "retry" } });
