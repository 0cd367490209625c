/** Rejects one record. Any other error fails the attempt, and the channel or job retries it. */
export class Invalid extends Error {}

/** Fails a job's run without a retry. */
export class Unrecoverable extends Invalid {}

/** Fails an input whose outdated records were not delivered. */
export class HeldBack extends Invalid {}

/** Rejects a record whose request may have had its effect. Later runs omit it, so only a resend repeats the request. */
export class Unconfirmed extends Invalid {}

/** Rejects a record that has a list or fields instead of a single value. */
export class NotSingle extends Invalid {}

/** Rejects a record that lacks expected fields. */
export class ShapeChanged extends Invalid {
  readonly fields: readonly string[];

  constructor(fields: readonly string[], message: string) {
    super(message);
    this.fields = fields;
  }
}

/** Rejects a record whose mail has reached some recipients, or may have. The node knows which, by the mail's key. */
export class Incomplete extends Invalid {
  readonly messageID: string;

  constructor(messageID: string, message: string) {
    super(message);
    this.messageID = messageID;
  }
}

/** Returns the text of anything that was thrown. The engine throws null if it has no memory left for an error. */
export function errorText(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return error === null ? "out of memory" : text;
}
