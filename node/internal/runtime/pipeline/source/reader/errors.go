package reader

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/service"
)

// settingNames adapts the advice of the readers, which names a channel's settings. No setting raises [maxRecord].
var settingNames = strings.NewReplacer(
	"; raise max_body, or check the channel's body setting", "; split it, or check source.format",
	", or raise max_body", "", "; otherwise raise max_body", "", "; raise max_body", "; split it, or check source.format",
	"csv.header=absent", "source.no_header", "csv.skip", "source.skip", "csv.delimiter", "source.delimiter",
	"csv.charset", "source.charset", "file.charset", "source.charset", "file.record_length", "source.record_length",
	"csv.quote", "source.quote", "file.byte_positions", "source.byte_positions",
	"the channel has body=", "source.format is ", "set body to xlsx or auto", "set it to xlsx", "body=jsonl", "source.format to jsonl",
	"file.record", "source.records", "file.sheet", "source.sheet", "file.entries", "source.entries", "file.columns", "source.columns",
)

func reason(err error) string { return settingNames.Replace(records.Reason(err)) }

// unlessInvalid returns an error only if the content is unavailable.
func unlessInvalid(err error) error {
	if _, unavailable := errors.AsType[*records.ReadError](err); unavailable {
		return err
	}
	return nil
}

// InputError distinguishes unavailable content, which is retried, from invalid content.
func InputError(err error) error {
	if known, ok := errors.AsType[*service.Error](err); ok {
		return known
	}
	if _, unavailable := errors.AsType[*records.ReadError](err); unavailable || err == nil {
		return err
	}
	return invalid("cannot read the input: %s", reason(err))
}

// invalid returns an error that a retry cannot fix.
func invalid(format string, args ...any) error {
	return service.Errorf(http.StatusUnprocessableEntity, service.CodeInvalid, format, args...)
}

// inEntry adds the name of an archive's entry to an error.
func inEntry(d records.Document, err error) error {
	if err == nil || d.Entry == "" {
		return err
	}
	return fmt.Errorf("%s: %w", d.Entry, err)
}
