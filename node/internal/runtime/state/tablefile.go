package state

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"unicode/utf8"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/formula"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/wire/stateapi"
	"signalbox.internal/odb"
)

const jsonForm = `a JSON table must be an array of objects without comments, such as [{"erp": "PL", "shop": "Poland"}]`

// otherJSON matches an object, or JSON below comments.
var otherJSON = regexp.MustCompile(`^(?:(?:#|//)[^\n]*\n\s*|(?s:/\*.*?\*/)\s*)*(?:\[\s*)?\{\s*"`)

// fileRows returns the rows of an imported file as objects.
func fileRows(in stateapi.ImportDictionary) ([]any, error) {
	text, err := charset.UTF8(in.Charset, in.Table)
	if err != nil {
		return csvRows(in) // detects UTF-16, workbooks and archives, or explains the error
	}
	switch text = bytes.TrimSpace(text); {
	case in.Skip != 0 || in.Delimiter != "" || in.Quote != "":
	case bytes.HasPrefix(text, []byte("[")):
		return jsonRows(text)
	case otherJSON.Match(text[:min(len(text), 64<<10)]):
		return nil, errors.New(jsonForm)
	}
	return csvRows(in)
}

func jsonRows(text []byte) ([]any, error) {
	value, err := ordered.Decode(text)
	if err != nil {
		return nil, fmt.Errorf("%w; %s", err, jsonForm)
	}
	rows, _ := value.([]any)
	for i, row := range rows {
		if _, is := row.(*ordered.Object); !is {
			return nil, fmt.Errorf(`entry %d must be an object such as {"erp": "PL", "shop": "Poland"}`, i+1)
		}
	}
	return rows, nil
}

func csvRows(in stateapi.ImportDictionary) ([]any, error) {
	rules := odb.CSVRules{Delimiter: in.Delimiter, Quote: in.Quote}
	if utf8.RuneCountInString(in.Delimiter) > 1 && rules.Separator() != 0 && rules.Separator() != '\t' {
		return nil, fmt.Errorf("the delimiter must be one character or tab, got %.20q", in.Delimiter)
	}
	if len(in.Quote) > 1 && rules.Around() > 0 {
		return nil, fmt.Errorf("the quote must be one character or none, got %.20q", in.Quote)
	}
	rows, err := library.ParseCSV(in.Table, library.CSVOptions{
		Charset: in.Charset, Delimiter: rules.Separator(), Quote: rules.Around(), Skip: in.Skip, Trim: true,
	})
	if err != nil {
		return nil, withFlag(err)
	}
	for i := 0; i < len(rows) && !in.Raw; i++ {
		row := &ordered.Object{}
		for system, code := range rows[i].(*ordered.Object).All() {
			row.Set(formula.Unescape(system), formula.Unescape(code.(string)))
		}
		if row.Len() == rows[i].(*ordered.Object).Len() { // otherwise the apostrophes distinguish two systems
			rows[i] = row
		}
	}
	return rows, nil
}

// withFlag adds the option of the import that would fix a CSV error.
func withFlag(err error) error {
	e, ok := errors.AsType[*library.Error](err)
	if !ok {
		return err
	}
	if details, ok := e.Details.(*ordered.Object); ok {
		switch option, _ := details.Get("option"); option {
		case "header": // a dictionary always has one
			return fmt.Errorf("%s: %w; the first line must name the systems", e.Code, cmp.Or(e.Unwrap(), err))
		case "quote":
			return fmt.Errorf("%w (--quote none)", err)
		case "charset", "delimiter", "skip":
			return fmt.Errorf("%w (--%s)", err, option)
		}
		if _, binary := details.Get("format"); binary {
			return err
		}
	}
	if e.Code == "csv.syntax" || e.Code == "csv.header" {
		return fmt.Errorf("%w; the first line must name the systems", err)
	}
	return err
}
