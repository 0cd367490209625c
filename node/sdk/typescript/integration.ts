/**
 * What generated integrations call. A node compiles it into each package that imports it, so that a newer node
 * corrects the integrations that are already deployed.
 *
 * @packageDocumentation
 */
export { toBroker } from "./src/integration/broker";
export { changed } from "./src/integration/changed";
export { download } from "./src/integration/download";
export { Invalid, ShapeChanged } from "./src/integration/errors";
export { toFile } from "./src/integration/file";
export { folderPart, namePart, portablePath, requiredNamePart } from "./src/integration/filenames";
export { toHl7 } from "./src/integration/hl7";
export { hl7Copy, hl7Patch } from "./src/integration/hl7patch";
export { toHttp, toSoap } from "./src/integration/http";
export { inParts } from "./src/integration/largegroup";
export { lookup } from "./src/integration/lookup";
export { toMail } from "./src/integration/mail";
export { message, type MessageOptions } from "./src/integration/message";
export { pages } from "./src/integration/pages";
export { preview } from "./src/integration/preview";
export { query } from "./src/integration/query";
export { deliverQueued, type Queue, toQueue } from "./src/integration/queue";
export { run } from "./src/integration/run";
export { compute, filter } from "./src/integration/steps";
export { toTable } from "./src/integration/table";
export { unpack } from "./src/integration/unpack";
export type * from "./src/integration/types";
export * from "./src/integration/convert";

/** The value for `Integration.sdkLevel`. An earlier SDK lacks it, so it rejects the package instead of ignoring settings. */
export const sdkLevel3 = 3;
/** The value in code that release 1.0 generated. */
export const sdkLevel2 = 2;
