// Checks the messages of HL7 targets, and writes them to files.
import { type Blob, blobs, hash, hex, hl7, type Hl7Message, type ServiceError } from "@signalbox/sdk";
import { rejecting } from "./refusal";
import type { Data } from "./types";

/** What a message gets when it is written. In the result, it would change the IDs that runs have stored. */
export interface Hl7Completion {
  /** The segments whose first field numbers their occurrences. */
  setIDs?: readonly string[];
  /** An empty MSH-18 names the character set, unless the message is ASCII. */
  declareCharset?: boolean;
}

const isAboutMessage = ({ code }: ServiceError): boolean => code.startsWith("hl7.");

/** Throws Invalid for a message that is malformed, or has a character that its character set lacks. */
export const bytesOf = (message: Hl7Message, declareCharset = false): { base64: string } => rejecting(isAboutMessage, () => hl7.bytes(message, { declareCharset }));

/** Returns a message in which the occurrences of some segments are numbered from 1. */
export function withSetIDs(message: Hl7Message, names: readonly string[] = []): Hl7Message {
  let segments: Data[] = message.segments;
  for (const name of names) {
    let count = 0;
    segments = segments.map((segment) => (segment[name] ? { [name]: { ...segment[name], 1: String(++count) } } : segment));
  }
  return names.length === 0 ? message : { ...message, segments };
}

/** Returns a copy whose MSH-10 is derived from a key. It has 20 characters, the limit of most versions. */
export function withControlID(message: Hl7Message, key: string): Hl7Message {
  const [header, ...rest]: Data[] = message.segments;
  return { ...message, segments: [{ MSH: { ...header.MSH, 10: hash("sha256", key).slice(0, 20) } }, ...rest] };
}

const hasLineEnd = ({ base64 }: { base64: string }): boolean => /0[ad]$/.test(hex.encode({ base64: base64.slice(-4) }));

/** Starts a file of messages. Those whose MSH-10 was emptied get one from `key` and their position. */
export function collectHl7(key: string, { setIDs, declareCharset }: Hl7Completion): { add: (messages: Hl7Message[]) => void; finish: () => Blob } {
  const writer = blobs.writer({ type: "x-application/hl7-v2+er7" });
  let count = 0;
  let last: { base64: string } | undefined;
  return {
    add(messages) {
      for (const message of messages) {
        if (last && !hasLineEnd(last)) writer.write("\r");
        count++;
        const identified = message.segments[0]?.MSH?.[10] === "" ? withControlID(message, `${key} ${count}`) : message;
        last = bytesOf(withSetIDs(identified, setIDs), declareCharset);
        writer.write(last);
      }
    },
    finish: () => writer.finish(),
  };
}
