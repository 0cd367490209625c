package recordops

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"

	"signalbox.internal/node/internal/payload/notation"
	"signalbox.internal/node/internal/payload/records"
)

type notationArgs struct {
	// Input is read as by records.open. Without a blob, it is the call's JSON input.
	Input   openArgs          `json:"input"`
	Columns []notation.Column `json:"columns"`
}

// inputVerdict has the first file with columns in another notation, if there is one.
type inputVerdict struct {
	File      string              `json:"file,omitempty"` // of an archive
	Conflicts []notation.Conflict `json:"conflicts,omitempty"`
	Point     bool                `json:"point"` // every file confirms the decimal point
}

// checkNotation returns the verdict on an input. It reads each file only until all columns have shown the configured
// notation.
func (s *session) checkNotation(ctx context.Context, a notationArgs) (any, error) {
	content := io.NewSectionReader(bytes.NewReader(s.input), 0, int64(len(s.input)))
	if a.Input.Blob.ID != "" {
		var err error
		if content, err = s.blobs.Open(a.Input.Blob); err != nil {
			return nil, err
		}
	}
	source, options, err := s.sourceOf(content, a.Input)
	if err != nil {
		return nil, err
	}
	found, err := examineFiles(ctx, source, options, a)
	if found.Conflicts != nil {
		return found, nil
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if _, unavailable := errors.AsType[*records.ReadError](err); unavailable {
		return nil, readError(err)
	}
	// The run reports invalid content when it reaches it.
	return found, nil
}

func examineFiles(ctx context.Context, source records.Source, options records.Options, a notationArgs) (inputVerdict, error) {
	file, err := records.Open(ctx, source, options)
	if err != nil {
		return inputVerdict{}, err
	}
	defer file.Close()
	file.UseTextRows()
	verdict := inputVerdict{Point: true}
	for {
		d, err := file.Next()
		if err != nil {
			return verdict, err
		}
		check := notation.NewCheck(a.Columns)
		err = examine(ctx, d, check, a.Input)
		if _, unavailable := errors.AsType[*records.ReadError](err); unavailable || ctx.Err() != nil {
			return verdict, err
		}
		verdict.Point = verdict.Point && check.ConfirmsPoint()
		// The records before damaged content would be written, so their evidence counts.
		if conflicts := check.Conflicts(); conflicts != nil {
			return inputVerdict{File: d.Entry, Conflicts: conflicts}, nil
		}
		if err != nil {
			return verdict, err
		}
	}
}

// examine passes the records of a document to a check, except for the lines below its table.
func examine(ctx context.Context, d records.Document, check *notation.Check, input openArgs) error {
	rows := body{Document: d, skipLast: input.SkipLast}
	check.DelimiterIsSet = input.Delimiter != "" && input.Delimiter != "auto"
	var current recordValues
	for number := 1; !check.Done(); number++ {
		record, err := rows.Next()
		if rows.ended() {
			return nil
		}
		if err != nil {
			return err
		}
		if number%batchRecords == 0 && ctx.Err() != nil {
			return ctx.Err()
		}
		check.CommaSeparated = check.CommaSeparated || isCommaSeparated(record)
		current.set(d.Format, record.Value)
		check.Add(notation.Position{Record: number, Line: record.Line}, &current)
	}
	return nil
}

// isCommaSeparated reports whether a comma separates the cells of a row. A table with one column shows no delimiter.
func isCommaSeparated(record records.Record) bool {
	isQuotedCell := strings.HasPrefix(record.Raw, `"`) && strings.Count(record.Raw, `"`) == 2 && strings.HasSuffix(strings.TrimSpace(record.Raw), `"`)
	return record.Delimiter == ',' && record.Err == nil && strings.Contains(record.Raw, ",") && !isQuotedCell
}
