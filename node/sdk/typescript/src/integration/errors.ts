/** Rejects one record. Any other error fails the attempt, and the channel or job retries it. */
export class Invalid extends Error {}

/** Rejects a record that lacks expected fields. */
export class ShapeChanged extends Invalid {
  readonly fields: readonly string[];

  constructor(fields: readonly string[], message: string) {
    super(message);
    this.fields = fields;
  }
}
