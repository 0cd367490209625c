package reader

import (
	"context"
	"errors"
	"strings"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/notation"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/pipeline"
)

// Verdict is what an input shows about its notation.
type Verdict struct {
	Conflicts []notation.Conflict // of the first file with columns in another notation
	Entry     string              // that file, in an archive
	Point     bool                // every file confirms the decimal point
}

// CheckNotation reads each file only until all columns have shown the configured notation.
func (in *Input) CheckNotation(ctx context.Context, columns []notation.Column) (Verdict, error) {
	found, err := in.examineFiles(ctx, columns)
	if found.Conflicts != nil {
		return found, nil
	}
	if ctx.Err() != nil {
		return found, ctx.Err()
	}
	return found, InputError(unlessInvalid(err)) // the run reports invalid content when it reaches it
}

func (in *Input) examineFiles(ctx context.Context, columns []notation.Column) (Verdict, error) {
	var open unsettled
	options := in.options
	switch options.Format {
	case payload.XML:
		options.Ignore = open.isUnmarkedXML
	case payload.JSON, payload.JSONL:
		options.Ignore = open.isUnmarkedJSON
	}
	file, err := records.Open(ctx, in.source, options)
	if err != nil {
		return Verdict{}, err
	}
	defer file.Close()
	file.UseTextRows()
	verdict := Verdict{Point: true}
	for {
		d, err := file.Next()
		if err != nil {
			return verdict, err
		}
		check := notation.NewCheck(columns)
		err = examine(ctx, d, check, &open, &in.settings)
		if _, unavailable := errors.AsType[*records.ReadError](err); unavailable || ctx.Err() != nil {
			return verdict, err
		}
		verdict.Point = verdict.Point && check.ConfirmsPoint()
		// The records before damaged content would be written, so their evidence counts.
		if conflicts := check.Conflicts(); conflicts != nil {
			return Verdict{Entry: d.Entry, Conflicts: conflicts}, nil
		}
		if err != nil {
			return verdict, err
		}
	}
}

// examine passes the records of a document to a check, except for the lines below its table.
func examine(ctx context.Context, d records.Document, check *notation.Check, open *unsettled, settings *Settings) error {
	rows := body{Document: d, skipLast: settings.SkipLast}
	check.DelimiterIsSet = settings.Delimiter != "" && settings.Delimiter != "auto"
	var current recordValues
	open.update(check)
	for number := 1; !check.Done(); number++ {
		record, err := rows.Next()
		if rows.ended() {
			return nil
		}
		if err != nil {
			return err
		}
		if number%pipeline.BatchSize == 0 && ctx.Err() != nil {
			return ctx.Err()
		}
		check.CommaSeparated = check.CommaSeparated || isCommaSeparated(record)
		if open.lacksEvidence(&record) {
			continue
		}
		current.set(d.Format, record.Value)
		check.Add(notation.Position{Record: number, Line: record.Line}, &current)
		open.update(check)
	}
	return nil
}

func (u *unsettled) lacksEvidence(record *records.Record) bool {
	switch v := record.Value.(type) {
	case *records.TextRow:
		return u.isUnmarkedRow(v)
	case records.JSONText:
		return u.isUnmarkedJSON(record.Raw)
	}
	return record.Value == nil && record.Err == nil // see [records.Options.Ignore]
}

// isCommaSeparated reports whether a comma separates the cells of a row. A table with one column shows no delimiter.
func isCommaSeparated(record records.Record) bool {
	if record.Delimiter != ',' || record.Err != nil {
		return false
	}
	isQuotedCell := strings.HasPrefix(record.Raw, `"`) && strings.Count(record.Raw, `"`) == 2 && strings.HasSuffix(strings.TrimSpace(record.Raw), `"`)
	return strings.Contains(record.Raw, ",") && !isQuotedCell
}
