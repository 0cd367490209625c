import type { Blob } from "../blob";
import { host } from "../host";
import type { Mail } from "../mail";
import type { Data } from "./data";
import { contentArgs } from "./zip";

/** Reads messages in MIME format. */
export const eml = {
  /**
   * Parses a message, such as an attached .eml file, as an IMAP channel does. `charset` applies to text that declares
   * none and is not UTF-8; the default is windows-1252.
   */
  parse: (message: Data | Blob, options: { charset?: string } = {}): Mail =>
    host<Mail>("eml.parse", { ...options, ...contentArgs(message) }),
};
