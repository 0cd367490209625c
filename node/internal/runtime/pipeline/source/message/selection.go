package message

import (
	"path"
	"strings"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/service"
)

// ExcludedBatch stands for messages or files that are not read.
func ExcludedBatch(count int) *pipeline.Batch {
	return &pipeline.Batch{Records: []any{}, Skipped: count, Excluded: true}
}

// NoAttachmentBatch stands for a mail without a matching attachment.
func NoAttachmentBatch() *pipeline.Batch { return &pipeline.Batch{Records: []any{}, Skipped: 1} }

// ExcludesMessage reports whether [Options.Only] skips the input unread.
func (o *Options) ExcludesMessage(run *pipeline.Run) (bool, error) {
	if o.Only == nil || run.Preview {
		return false, nil
	}
	return isRejectedBy(run, o.Only, run.Meta)
}

func (o *Options) excludesFile(run *pipeline.Run, blob service.Blob) (bool, error) {
	if o.OnlyFiles == nil || run.Preview {
		return false, nil
	}
	meta := run.Meta
	if blob.Name != "" {
		meta = meta.InFile(blob.Name)
	}
	if rejected, err := isRejectedBy(run, o.OnlyFiles, meta); !rejected {
		return false, err
	}
	isArchive, err := mayBeArchive(run, blob, o.Format)
	return !isArchive, err
}

func isRejectedBy(run *pipeline.Run, test pipeline.MetaFunc[bool], meta *pipeline.Meta) (bool, error) {
	passes, err := test(run, meta)
	if reject.Is(err) {
		return false, nil // the step reports it
	}
	return err == nil && !passes, err
}

// mayBeArchive is needed because the records of an archive have the names of its entries. A workbook also starts like one.
func mayBeArchive(run *pipeline.Run, blob service.Blob, format string) (bool, error) {
	const signature = "PK"
	switch extension := strings.ToLower(path.Ext(blob.Name)); {
	case extension == ".zip":
		return true, nil
	case format == payload.XLSX, extension == ".xlsx", extension == ".xlsm", blob.Size < int64(len(signature)):
		return false, nil
	}
	content, err := run.Blobs.Open(blob)
	if err != nil {
		return false, err
	}
	start := make([]byte, len(signature))
	_, err = content.ReadAt(start, 0)
	return string(start) == signature, err
}
