/**
 * What services for Signalbox are written against.
 *
 * @packageDocumentation
 */
import "./src/console";

export { service } from "./src/service";
export type { Definition, InputOf, OutputOf, Service } from "./src/service";
export { workflow } from "./src/workflow/declare";
export { StepError } from "./src/workflow/replay";
export type * from "./src/workflow/types";
export { t } from "./src/schema";
export type {
  AnySchema, ArrayOptions, DecimalOptions, DefaultSchema, Described, Given, JsonSchema, NumberOptions, ObjectOptions,
  OptionalSchema, Properties, RecordOptions, Schema, Static, StringOptions,
} from "./src/schema";
export { blobs } from "./src/blob";
export type { Blob, BlobOptions, BlobRange, BlobWriter, Multipart, MultipartValue } from "./src/blob";
export type { AmqpInfo, KafkaInfo } from "./src/brokers";
export { ServiceError } from "./src/error";
export type {
  BatchInfo, Connections, Ctx, HttpInfo, JobInfo, Log, LogFields, MessageInfo, Reply, Services, Settings, User,
} from "./src/context";
export type { Health, HttpConnection, HttpOptions, HttpRequest, HttpResponse, Scalar } from "./src/connection";
export type * from "./src/sqltypes";
export type { SqlRowInfo } from "./src/context";
export type { Parallel, ParallelCalls, Pending, Settled } from "./src/parallel";
export type { SecretRef } from "./src/secret";
export type { Cache, Dictionary, KeyHash, KeyList, KeyValues, Lock, OnceOptions, SetOptions, Span, VariableValue } from "./src/state";
export { mailSchema } from "./src/mail";
export type { ImapInfo, Mail, MailAddress, MailDefect, ReceivedAttachment } from "./src/mail";
export type { MailAttachment, MailConnection, MailSendArgs, MailSent } from "./src/operations";
export type * from "./src/metadata";
export type { ImapConnection, ImapPage, ImapStoredMail } from "./src/operations";
export type { MqttInfo } from "./src/mqtt";
export type { MqttConnection, MqttPublishArgs } from "./src/operations";
export type { Published, PublishOptions, TopicInfo } from "./src/topics";
export type { LdapChange, LdapConnection, LdapControl, LdapDirSyncResult, LdapEntry, LdapSearchResult, RedisConnection } from "./src/operations";
export type { WebsocketConnection, WebsocketResponse } from "./src/operations";
export type { FileConnection, FileContent, FileInfo } from "./src/operations";
export * from "./src/library/csv";
export type { Data, Encoding } from "./src/library/data";
export { date } from "./src/library/date";
export type { DateLike, DateSpan, DateSteps, DateUnit } from "./src/library/date";
export { decimal } from "./src/library/decimal";
export type { Decimal, DecimalFormat, Rounding } from "./src/library/decimal";
export { eml } from "./src/library/eml";
export { base64, hex } from "./src/library/encoding";
export type { Base64Options } from "./src/library/encoding";
export { hash, hmac, random, uuid } from "./src/library/hash";
export type { HashAlgorithm, HmacAlgorithm } from "./src/library/hash";
export { json } from "./src/library/json";
export { pgp } from "./src/library/pgp";
export type { PgpInfo, PgpKeys, PgpSigner } from "./src/library/pgp";
export { template } from "./src/library/template";
export type { TemplateOptions } from "./src/library/template";
export { hl7 } from "./src/library/hl7";
export type { Hl7Field, Hl7Fields, Hl7Message, Hl7Segment, Hl7Text } from "./src/library/hl7";
export { form, url } from "./src/library/url";
export type { FormValues, UrlParts } from "./src/library/url";
export { xlsx } from "./src/library/xlsx";
export type { XlsxColumn, XlsxOptions, XlsxRows, XlsxSheet, XlsxSheetOptions, XlsxValue } from "./src/library/xlsx";
export { zip } from "./src/library/zip";
export type { Bytes, ZipEntry, ZipFile } from "./src/library/zip";
export { xml } from "./src/library/xml";
export type { XmlFormatOptions, XmlOptions } from "./src/library/xml";
