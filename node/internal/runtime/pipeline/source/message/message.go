// Package message is the source that reads a channel's message or a job's payload.
package message

import (
	"cmp"
	"errors"
	"slices"
	"unicode/utf8"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/source/notation"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// Bytes is the format in which a file is not parsed. Its only record has its content and size.
const Bytes = "bytes"

// New returns the source that reads the input: a blob, text, or what the channel has parsed. It fails if the input
// contradicts notations or parts.
func New(options Options, notations, parts []notation.Column) pipeline.Source {
	s := &source{Options: options, notations: options.InElements(slices.Concat(notations, parts))}
	s.Format = cmp.Or(s.Format, payload.JSON)
	return pipeline.Source{
		Read: func(run *pipeline.Run, input any) (pipeline.Batches, error) {
			return Batches(func(emit Emit) error { return s.read(run, input, emit) }), nil
		},
		Check: func(_ *pipeline.Run, records []any) (*reject.Error, error) { return s.checkRecords(records), nil },
	}
}

// Emit passes a batch to the loop. The caller must return its error.
type Emit func(*pipeline.Batch) error

var errStopped = errors.New("the loop needs no further batch")

// Batches yields what a function emits, and then its error.
func Batches(read func(Emit) error) pipeline.Batches {
	return func(yield func(*pipeline.Batch, error) bool) {
		err := read(func(batch *pipeline.Batch) error {
			if !yield(batch, nil) {
				return errStopped
			}
			return nil
		})
		if err != nil && !errors.Is(err, errStopped) {
			yield(nil, err)
		}
	}
}

type source struct {
	Options
	notations []notation.Column
}

func (s *source) read(run *pipeline.Run, input any, emit Emit) error {
	switch excluded, err := s.ExcludesMessage(run); {
	case err != nil:
		return err
	case excluded:
		return emit(ExcludedBatch(1))
	}
	if blob, ok := value.AsBlob(input); ok {
		return s.readBlob(run, blob, emit)
	}
	text, isText := input.(string)
	switch {
	case s.HasAttachments(input):
		return s.readMail(run, input, emit)
	case isText && (s.Base64 || s.Format != payload.JSON && s.Format != payload.Text):
		return s.readText(run, text, emit)
	case s.ExactHL7 && value.IsTruthy(run.Message.Get("tcp")):
		return emit(&pipeline.Batch{Records: []any{input}, IDs: []string{run.Records().JSON("", string(run.RawInput))}})
	}
	return s.readParsed(run, input, emit)
}

func (s *source) readBlob(run *pipeline.Run, blob service.Blob, emit Emit) error {
	switch excluded, err := s.excludesFile(run, blob); {
	case err != nil:
		return err
	case excluded:
		return emit(ExcludedBatch(1))
	}
	read := func(emit Emit) error { return s.readFiles(run, []service.Blob{blob}, s.Settings, emit) }
	if s.MinRecords > 0 && !run.Preview {
		return atLeast(s.MinRecords, read, emit)
	}
	return read(emit)
}

func (s *source) readMail(run *pipeline.Run, mail any, emit Emit) error {
	files, err := s.SelectAttachments(mail)
	if err != nil {
		return err
	}
	if len(files) == 0 {
		return emit(NoAttachmentBatch())
	}
	var wanted []service.Blob
	for _, file := range files {
		excluded, err := s.excludesFile(run, file)
		if err != nil {
			return err
		}
		if !excluded {
			wanted = append(wanted, file)
		}
	}
	if len(wanted) < len(files) {
		if err := emit(ExcludedBatch(len(files) - len(wanted))); err != nil {
			return err
		}
	}
	return s.readFiles(run, wanted, s.Settings, emit)
}

func (s *source) readText(run *pipeline.Run, text string, emit Emit) (err error) {
	var blob service.Blob
	settings := s.Settings
	if s.Base64 || s.Format == Bytes || s.Format == payload.XLSX {
		blob, err = FromBase64(run, text)
	} else {
		settings.Charset = "utf-8"
		blob, err = blobOf(run, wellFormed(text))
	}
	if err != nil {
		return err
	}
	return s.readFiles(run, []service.Blob{blob}, settings, emit)
}

// wellFormed returns a text with U+FFFD for each unpaired surrogate.
func wellFormed(text string) []byte {
	if utf8.ValidString(text) {
		return []byte(text)
	}
	var out []byte
	for text != "" {
		r, size := value.DecodeRune(text)
		out, text = utf8.AppendRune(out, r), text[size:]
	}
	return out
}

var tooFewRecords = reject.Reason{
	Code: "too_few_records", Text: "source.min_records is {minimum}, but the file has only {count}; check the system that sends it",
}

// atLeast withholds the last batch of a file that has too few records.
func atLeast(minimum int, read func(Emit) error, emit Emit) error {
	var held []*pipeline.Batch
	release := func() error {
		for ; len(held) > 0; held = held[1:] {
			if err := emit(held[0]); err != nil {
				return err
			}
		}
		return nil
	}
	count := 0
	err := read(func(batch *pipeline.Batch) (err error) {
		if len(batch.Records) > 0 {
			err = release()
		}
		held, count = append(held, batch), count+len(batch.Records)
		return err
	})
	if err != nil {
		return err
	}
	if count < minimum {
		return tooFewRecords.New("minimum", minimum, "count", count)
	}
	return release()
}
