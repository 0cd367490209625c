// Package unpack is the source that makes each matching entry of a zip archive a file.
package unpack

import (
	"cmp"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/source/message"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

var notArchive = reject.Reason{Code: "not_archive", Text: "the input is not a zip archive; check the system that sends it"}

// New returns the source that reads the archives of a message. All are verified before the first file is returned.
func New(options message.Options) pipeline.Source {
	options.Entries = cmp.Or(options.Entries, "*")
	return pipeline.Source{Read: func(run *pipeline.Run, input any) (pipeline.Batches, error) {
		return message.Batches(func(emit message.Emit) error { return read(run, &options, input, emit) }), nil
	}}
}

func read(run *pipeline.Run, options *message.Options, input any, emit message.Emit) error {
	switch excluded, err := options.ExcludesMessage(run); {
	case err != nil:
		return err
	case excluded:
		return emit(message.ExcludedBatch(1))
	}
	archives, err := archivesOf(run, options, input)
	if err != nil {
		return err
	}
	if len(archives) == 0 {
		return emit(message.NoAttachmentBatch())
	}
	var files []unpackedFile
	u := unpacker{run: run, settings: &options.Settings}
	for _, zip := range archives {
		unpacked, err := u.unpack(zip)
		if err != nil {
			return err
		}
		files = append(files, unpacked...)
	}
	for _, file := range files {
		// The path is part of the ID, because equal files in two folders are two deliveries.
		ids, err := run.Identify("", []any{value.Of("file", file.path, "content", value.OfBlob(file.content))})
		if err == nil {
			err = emit(&pipeline.Batch{File: file.path, Records: []any{message.BytesRecord(file.content)}, IDs: ids})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func archivesOf(run *pipeline.Run, options *message.Options, input any) ([]service.Blob, error) {
	if blob, ok := value.AsBlob(input); ok {
		return []service.Blob{blob}, nil
	}
	if options.HasAttachments(input) {
		return options.SelectAttachments(input)
	}
	if text, ok := input.(string); ok {
		blob, err := message.FromBase64(run, text)
		return []service.Blob{blob}, err
	}
	return nil, notArchive.New()
}
