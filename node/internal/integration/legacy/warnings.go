package legacy

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// Warnings describes the settings of a channel whose effect [Convert] cannot retain. Convert reports invalid input.
func Warnings(file []byte, channel json.RawMessage) (warnings []string) {
	var spec map[string]any
	s, err := parse[mapping](file)
	if err != nil || json.Unmarshal(channel, &spec) != nil {
		return nil
	}
	changes := newConverter(s.Mapping).changes(spec)
	for _, name := range movedSettings {
		if _, isBound := valueAt(spec, name).(map[string]any); isBound {
			changes[name] = change{true, "it cannot use a variable; check its value in the source"}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		if changes[name].applies {
			warnings = append(warnings, "the channel's "+name+" is not retained: "+changes[name].effect)
		}
	}
	return warnings
}

// movedSettings become part of the code.
var movedSettings = []string{
	"csv.delimiter", "csv.quote", "csv.header", "csv.charset", "csv.skip", "csv.decimal", "csv.date_format", "csv.zone", "file.charset",
	"file.sheet", "file.entries", "file.columns", "file.byte_positions", "file.record_length", "file.min_records", "file.record", "file.bad_records",
}

type change struct {
	applies bool
	effect  string
}

func (c converter) changes(spec map[string]any) map[string]change {
	at := func(name string) any { return valueAt(spec, name) }
	format, isFile, batched := c.format(spec), at("transport") == "file", c.batched()
	var names []string
	for _, segment := range c.records {
		if !segment.List {
			names = append(names, segment.Name)
		}
	}
	return map[string]change{
		"body":                   {at("body") != format, "all input is now read as " + format},
		"timeout":                {batched && at("timeout") != nil, "it limited one batch; set a timeout for a whole file"},
		"max_body":               {batched && at("max_body") != nil, "it limited one batch; a record can now have 4 MiB"},
		"sql.local_times":        {at("transport") == "sql" && at("sql.local_times") != true, "times without a zone are now in source.zone instead of UTC"},
		"csv.header":             {c.isTable() && at("csv.header") == "absent", "the columns are now named 1, 2 and so on; check the mapped fields"},
		"csv.reject_error_cells": {format == "xlsx" && at("csv.reject_error_cells") == false, "a row with a cell such as #N/A is now invalid"},
		"xml.arrays":             {isFile && at("xml.arrays") != nil, "mark lists with [] in the paths of fields"},
		"xml.strip":              {format == "xml" && at("xml.strip") != true, "namespaces are now removed"},
		"file.empty":             {at("file.empty") == "fail", "it now applies only to files of 0 bytes; to fail all files without records, set source.on_empty to fail"},
		"file.parallel":          {setting(at("file.parallel"), 0.0) > 1, "a file's records are now delivered in order"},
		"file.record":            {batched && setting(at("file.record"), "") != strings.Join(names, "/"), "it differs from the mapping; check source.records"},
		"file.bad_records":       {batched && (at("file.bad_records") == "reject") != c.Report, "on_invalid now also applies to records that cannot be read; check it"},
	}
}

func valueAt(spec map[string]any, dotted string) any {
	if group, name, nested := strings.Cut(dotted, "."); nested {
		inner, _ := spec[group].(map[string]any)
		return inner[name]
	}
	return spec[dotted]
}
