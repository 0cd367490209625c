package output

import (
	"bytes"
	"io"
	"iter"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// The rows of a large group are in a blob, one per line, and are mapped in parts. The result for such a group has that
// of the mapped rows in the field spooled, and an empty content.

const (
	// partSize is the number of bytes in which the lines of one part end. The first part decides the columns of a CSV file.
	partSize = 1 << 18
	// flushSize is the number of bytes from which a buffer is written to its blob.
	flushSize = 64 << 10
)

// WriteRows writes a line of JSON for each row. The bytes do not depend on how the rows are split into calls, so each
// attempt identifies the result alike.
func WriteRows(w io.Writer, rows []any) error {
	var lines []byte
	for i, row := range rows {
		lines = append(value.Append(lines, row), '\n')
		if len(lines) < flushSize && i < len(rows)-1 {
			continue
		}
		if _, err := w.Write(lines); err != nil {
			return err
		}
		lines = lines[:0]
	}
	return nil
}

// ReadRows yields what [WriteRows] has written to a blob, in lists that are not empty. It ends after an error.
func ReadRows(blobs *service.Blobs, blob service.Blob) iter.Seq2[[]any, error] {
	return func(yield func([]any, error) bool) {
		content, err := blobs.Open(blob)
		if err != nil {
			yield(nil, err)
			return
		}
		var parser value.Parser
		var unread bytes.Buffer
		for offset := int64(0); offset < content.Size(); offset += partSize {
			if _, err := unread.ReadFrom(io.NewSectionReader(content, offset, partSize)); err != nil {
				yield(nil, err)
				return
			}
			lines := unread.Next(bytes.LastIndexByte(unread.Bytes(), '\n') + 1)
			if len(lines) == 0 {
				continue
			}
			if rows, err := parseLines(&parser, string(lines)); !yield(rows, err) || err != nil {
				return
			}
		}
	}
}

func parseLines(parser *value.Parser, lines string) ([]any, error) {
	rows := make([]any, 0, strings.Count(lines, "\n"))
	for line := range strings.Lines(lines) {
		row, err := parser.Parse(line[:len(line)-1])
		if err != nil {
			return nil, pipeline.LibraryError(err)
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// PartsOf yields the rows of the result of a target that has one file or mail per record, in parts.
func PartsOf(run *pipeline.Run, result any) iter.Seq2[[]any, error] {
	if spooled, ok := value.AsBlob(value.Get(result, "spooled")); ok {
		return ReadRows(run.Blobs, spooled)
	}
	return func(yield func([]any, error) bool) {
		content := value.Get(result, "content")
		rows, isList := content.([]any)
		if !isList {
			rows = []any{content}
		}
		yield(rows, nil)
	}
}

// FirstRows returns the first rows of a result.
func FirstRows(run *pipeline.Run, result any, count int) ([]any, error) {
	rows := []any{}
	for part, err := range PartsOf(run, result) {
		if err != nil {
			return nil, err
		}
		if rows = append(rows, part...); len(rows) >= count {
			return rows[:count], nil
		}
	}
	return rows, nil
}

// InParts lets a mapping accept a large group. The mapping must return at most one result, whose content has the mapped
// $rows. requireValues, which may be nil, checks a whole group, so it cannot be a part of the mapping; a large group does
// not need it.
func InParts(mapping pipeline.Func[[]any], requireValues func(run *pipeline.Run, record any) error) pipeline.Func[[]any] {
	return func(run *pipeline.Run, record any, meta *pipeline.Meta) ([]any, error) {
		if rows, isLarge := value.AsBlob(value.Get(record, "$rows")); isLarge {
			return mapParts(run, rows, func(part []any) ([]any, error) {
				return mapping(run, value.AsObject(record).With("$rows", part), meta)
			})
		}
		results, err := mapping(run, record, meta)
		if err == nil && len(results) > 0 && requireValues != nil {
			err = requireValues(run, record)
		}
		return results, err
	}
}

func mapParts(run *pipeline.Run, rows service.Blob, mapPart func(part []any) ([]any, error)) ([]any, error) {
	var envelope *value.Object
	spooled, err := run.Blobs.Write("", "", func(w io.Writer) error {
		for part, err := range ReadRows(run.Blobs, rows) {
			if err != nil {
				return err
			}
			results, err := mapPart(part)
			if err != nil {
				return err
			}
			if len(results) == 0 {
				continue
			}
			if err := WriteRows(w, value.AsList(value.Get(results[0], "content"))); err != nil {
				return err
			}
			if envelope == nil {
				envelope = value.AsObject(results[0]).With("content", []any{})
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if envelope == nil {
		run.Blobs.Release(spooled)
		return []any{}, nil
	}
	return []any{envelope.With("spooled", value.OfBlob(spooled))}, nil
}
