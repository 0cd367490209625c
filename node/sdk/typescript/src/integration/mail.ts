import { type Blob, type Ctx, ServiceError } from "@signalbox/sdk";
import { conceal, shown } from "./confidential";
import { Incomplete, Invalid, Unrecoverable } from "./errors";
import { namePart } from "./filenames";
import { type Intent, withIntent } from "./intent";
import { type Content, firstRows } from "./largegroup";
import { bodiesOf, type Grid, type MailTable, maxRows, TableRows } from "./mailtable";
import { hasUnknownMail, wasMailed } from "./node";
import { formatSettings, type Output, outputWriter, runFileName } from "./output";
import { detailsOf, failing, unsendable } from "./refusal";
import type { Data, Meta, RunInfo, RunWriter, Writer } from "./types";

/** A mail without its attachment. Each recipient is one address; empty ones are omitted. */
export interface Envelope {
  to: readonly string[];
  cc?: readonly string[];
  subject: string;
  text?: string;
  /** The text below a table. */
  footer?: string;
}

/** A mail as it is sent. */
type Composed = Envelope & { html?: string };

/** The settings of a mail target. */
export interface MailOptions {
  connection: string;
  attachment?: Output;
  /** Shows the rows in the body, instead of attaching them. */
  table?: MailTable;
  /** For an attachment or a table per run. Otherwise each result has the fields of an Envelope. */
  envelope?: (meta: Meta, ctx: Ctx) => Envelope;
}

/** How many rejected addresses a reason names. */
const maxNamed = 10;

const recipients = (list: readonly string[] = []): string[] => list.map((text) => text.trim()).filter((text) => text !== "");

function checkEnvelope({ to, cc }: Envelope): void {
  if (recipients(to).length === 0) throw new Invalid("the mail has no recipient");
  for (const text of [...recipients(to), ...recipients(cc)]) {
    const address = /^[^<>@\r\n]*<(.*)>$/.exec(text)?.[1] ?? text;
    if (!/^[^\s@<>,;]+@[^\s@<>,;]+$/.test(address)) throw new Invalid(`the recipient ${JSON.stringify(text.slice(0, 100))} is not one mail address`);
  }
}

/** Permanent replies about an address or the content. The node marks those about the account, for which the run waits. */
function refusesMail(error: ServiceError): boolean {
  const { account, smtp_code: code } = detailsOf(error);
  return unsendable(error) || (account !== true && [501, 550, 551, 552, 553, 554, 556].includes(code));
}

const messageIDOf = (key: string): string => `${key}@signalbox.invalid`;

/** Runs an operation on a mail, and throws Invalid for the errors that another attempt cannot correct. */
function mailing<T>(connection: string, key: string, operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    if (!ServiceError.is(error)) throw error;
    const { outcome, accepted } = detailsOf(error);
    if (outcome === "unknown" && error.code === "outgoing_failed") {
      throw new Incomplete(messageIDOf(key), `${connection}: the server did not confirm the mail, so it may have been sent; check whether it has arrived, then settle or release the unknown outcome`);
    }
    if (!refusesMail(error)) throw error;
    throw accepted > 0 ? new Incomplete(messageIDOf(key), `${error.message}; a resend omits the recipients who have the mail`) : new Invalid(conceal(error).message);
  }
}

type Rejected = readonly { address: string; code: number; message: string }[];

/** Returns the recipients that the server has rejected. The others have the mail. */
function send(ctx: Ctx, connection: string, envelope: Composed, key: string, file?: Blob): Rejected {
  const internal = { outcome_key: messageIDOf(key) };
  return mailing(connection, key, () => ctx.conn.mail(connection).send({
    to: recipients(envelope.to),
    cc: recipients(envelope.cc),
    subject: envelope.subject,
    text: envelope.text ?? "",
    ...(envelope.html !== undefined && { html: envelope.html }),
    attachments: file === undefined ? [] : [{ name: namePart(file.name), blob: file }],
    messageId: messageIDOf(key),
    ...internal,
  })).rejected;
}

function describeRejected(connection: string, rejected: Rejected): string {
  const addresses = rejected.slice(0, maxNamed).map(({ address }) => address).join(", ") + (rejected.length > maxNamed ? ", …" : "");
  const { code, message } = rejected[0]!;
  return `${connection}: the server rejected the addressee ${shown(addresses)} (${code} ${shown(message.slice(0, 200))}); the other recipients have the mail, and a resend omits them`;
}

function sendOfRecord(ctx: Ctx, connection: string, envelope: Composed, key: string, file?: Blob): void {
  const rejected = send(ctx, connection, envelope, key, file);
  if (rejected.length > 0) throw new Incomplete(messageIDOf(key), describeRejected(connection, rejected));
}

/** It counts as delivered unless only its copies were, because the next run would otherwise send the same rows again. */
function sendOfRun({ ctx, omissions }: RunInfo, connection: string, envelope: Composed, key: string, file?: Blob): void {
  const rejected = send(ctx, connection, envelope, key, file);
  if (rejected.length === 0) return;
  const isRejected = (text: string): boolean => rejected.some(({ address }) => text === address || text.endsWith(`<${address}>`));
  if (omissions === undefined || recipients(envelope.to).every(isRejected)) throw new Invalid(describeRejected(connection, rejected));
  omissions.push(`${describeRejected(connection, rejected)} and this addressee; correct the address for later runs`);
}

function requireSettled(connection: string): void {
  if (!hasUnknownMail(connection)) return;
  throw new Unrecoverable(`${connection}: an earlier mail with these rows may have been sent; settle or release its unknown outcome first`);
}

/** Lets a retry find out whether the mail of a whole run was sent. */
const runChecks = (connection: string): Pick<RunWriter, "arrived" | "requireSettled"> => ({
  arrived: (_, key) => failing(() => mailing(connection, key, () => wasMailed(messageIDOf(key)))),
  requireSettled: () => { requireSettled(connection); },
});

const withTable = ({ to, cc = [], subject, text, footer }: Envelope, grid: Grid): Composed => ({ to, cc, subject, ...bodiesOf(grid, text, footer) });

function tablePerRecord(connection: string, table: MailTable): Writer {
  const rowsOf = (result: Content): TableRows => new TableRows(table).add(firstRows(result, maxRows + 1));
  return {
    kind: "request",
    check(result) {
      checkEnvelope(result);
      rowsOf(result);
    },
    show(result) {
      const { content: _, spooled: __, ...envelope } = result;
      return { ...envelope, table: rowsOf(result).grid() };
    },
    start: ({ ctx }) => (result, key) => { sendOfRecord(ctx, connection, withTable(result, rowsOf(result).grid()), key); },
  };
}

const tablePerRun = (connection: string, table: MailTable, envelopeOf: NonNullable<MailOptions["envelope"]>): Writer => ({
  kind: "run",
  ...runChecks(connection),
  start(run) {
    const envelope = failing(() => envelopeOf(run.meta, run.ctx));
    failing(() => { checkEnvelope(envelope); });
    const rows = new TableRows(table);
    return {
      add: (results: Data[]) => { failing(() => rows.add(results)); },
      finish: (key) => { failing(() => { sendOfRun(run, connection, withTable(envelope, rows.grid()), key); }); },
    };
  },
});

function mailWriter({ connection, attachment, table, envelope }: MailOptions): Writer {
  if (table !== undefined) return envelope === undefined ? tablePerRecord(connection, table) : tablePerRun(connection, table, envelope);
  if (attachment === undefined) {
    return { kind: "request", check: checkEnvelope, start: ({ ctx }) => (result: Envelope, key: string) => { sendOfRecord(ctx, connection, result, key); } };
  }
  const writer = outputWriter(attachment, (run) => {
    const ofRun = envelope?.(run.meta, run.ctx);
    if (ofRun === undefined) return (file, key, result) => { sendOfRecord(run.ctx, connection, result, key, file); };
    checkEnvelope(ofRun);
    return (file, key) => { sendOfRun(run, connection, ofRun, key, file); };
  });
  if (writer.kind === "run") return { ...writer, ...runChecks(connection) };
  if (envelope !== undefined) return writer;
  return {
    ...writer,
    check(result) {
      checkEnvelope(result);
      writer.check?.(result);
    },
  };
}

function intentOfMail({ connection, attachment, table, envelope }: MailOptions): Intent {
  const ofRun = (run: RunInfo): object => {
    const values = envelope?.(run.meta, run.ctx);
    if (values) checkEnvelope(values);
    return { ...values, name: attachment?.name && runFileName(attachment.name, run) };
  };
  return { kind: "mail", settings: { connection, attachment: attachment && formatSettings(attachment), table }, ofRun };
}

/** Sends one mail per attachment or table, or per result if there is neither. A retry has the same Message-ID. */
export function toMail(given: MailOptions): Writer {
  const options: MailOptions = given.attachment ? { ...given, attachment: { for: "spreadsheet", ...given.attachment } } : given;
  return withIntent(mailWriter(options), intentOfMail(options));
}
