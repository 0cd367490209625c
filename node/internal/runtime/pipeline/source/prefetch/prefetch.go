// Package prefetch reads a query or the pages of an API to their end, before their first record is processed.
package prefetch

import (
	"errors"
	"io"
	"iter"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/source/notation"
	"signalbox.internal/node/internal/runtime/pipeline/source/packed"
)

// maxRecordMiB limits the texts of one record.
const maxRecordMiB = 32

var recordTooLarge = reject.Reason{
	Code: "record_too_large", Kind: reject.Unrecoverable,
	Text: "record {record} is larger than the limit of {limit} MiB, so this attempt wrote nothing; select fewer or smaller fields",
}

// Lists yields the records of a source, in lists of any length. It ends after an error.
type Lists = iter.Seq2[[]any, error]

// Read reads a source to its end, into a blob, before it returns. A slow target therefore cannot make a cursor expire,
// and its writes cannot shift the pages. Nor is anything written if it contradicts notations. A preview reads only what
// it uses.
func Read(run *pipeline.Run, source Lists, notations []notation.Column) (pipeline.Batches, error) {
	var encoder packed.Encoder
	batches := batchesOf(notation.InNotation(source, notations), &encoder)
	if run.Preview {
		return batches, nil
	}
	var first *pipeline.Batch // a small input needs no blob
	rest := packed.NewQueue(run.Blobs)
	for batch, err := range batches {
		switch {
		case err != nil:
		case first == nil:
			first = batch
		default:
			err = rest.Push(&encoder)
		}
		if err != nil {
			rest.Close()
			return nil, err
		}
	}
	return func(yield func(*pipeline.Batch, error) bool) {
		defer rest.Close()
		batch := first
		first = nil
		for batch != nil && yield(batch, nil) {
			records, err := rest.Pop()
			if err != nil {
				if !errors.Is(err, io.EOF) {
					yield(nil, err)
				}
				return
			}
			batch = &pipeline.Batch{Records: records}
		}
	}, nil
}

// batchesOf divides each list into batches. While one is yielded, the encoder has its records.
func batchesOf(lists Lists, encoder *packed.Encoder) pipeline.Batches {
	return func(yield func(*pipeline.Batch, error) bool) {
		count := 0
		for list, err := range lists {
			for err == nil && len(list) > 0 {
				var size int
				if size, err = fill(encoder, list, count); err != nil {
					break
				}
				if !yield(&pipeline.Batch{Records: list[:size:size]}, nil) {
					return
				}
				list, count = list[size:], count+size
			}
			if err != nil {
				yield(nil, err)
				return
			}
		}
	}
}

// fill encodes the next batch of a list, and returns its number of records. before is the number of earlier ones.
func fill(encoder *packed.Encoder, list []any, before int) (size int, err error) {
	encoder.Reset()
	for size < min(len(list), pipeline.BatchSize) && encoder.Size() < pipeline.BatchBytes {
		start := encoder.Size()
		encoder.Add(list[size])
		size++
		if encoder.Size()-start > maxRecordMiB<<20 {
			return 0, recordTooLarge.New("record", before+size, "limit", maxRecordMiB)
		}
	}
	return size, nil
}
