// The source that makes each matching entry of a zip archive a file.
import { type Blob, blobs } from "@signalbox/sdk";
import { Invalid } from "./errors";
import { type MessageOptions, selectAttachments } from "./message";
import { filePath } from "./meta";
import { excludedBatch, excludesMessage, type Selection } from "./selection";
import type { Batch, Data, RunInfo, Source } from "./types";

function archivesOf(run: RunInfo, input: Data, attachments: string | undefined): Blob[] {
  if (blobs.is(input)) return [input];
  if (attachments && Array.isArray(input?.attachments)) return selectAttachments(run, input, attachments);
  if (typeof input === "string") return [blobs.from({ base64: input })];
  throw new Invalid("the input is not a zip archive; check the system that sends it");
}

/** Reads the archives of a message. All are verified before the first file is returned. */
export const unpack = ({ entries = "*", entryCharset, attachments, only }: MessageOptions & Selection = {}): Source => function* (run, input): Iterable<Batch> {
  if (excludesMessage(run, { only })) {
    yield excludedBatch(1);
    return;
  }
  const archives = archivesOf(run, input, attachments);
  if (archives.length === 0) yield { records: [], skipped: 1 };
  const files = archives.flatMap((archive) =>
    run.records.unpack(archive, entries, run.allowEmpty === true, entryCharset).map(({ path, content }) => ({ file: filePath(run, archive.name, path), content })));
  for (const { file, content } of files) {
    // The path is part of the ID, because equal files in two folders are two deliveries.
    yield { file, records: [{ content, size: content.size }], ids: run.records.identify("", [{ file, content }]) };
  }
};
