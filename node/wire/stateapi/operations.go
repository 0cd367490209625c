// Package stateapi declares the admin operations for key-value entries and dictionaries.
package stateapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ListKeyValuesInput is the input of [ListKeyValues].
type ListKeyValuesInput struct {
	Prefix string     `query:"prefix" help:"filter by key prefix"`
	Limit  wire.Limit `query:"limit" help:"maximum number of results; default 100, at most 1000"`
	After  string     `query:"after" help:"next from the previous page"`
}

// ListKeyValues is GET /kv.
var ListKeyValues = wire.Op[ListKeyValuesInput, KeyValues]{
	ID:      "listKeyValues",
	Method:  http.MethodGet,
	Path:    "/kv",
	Role:    odb.Operator,
	Summary: "List key/value store entries in key order, without their values. Paginated.",
}

// Key names an entry. Values can be personal data, so all operations on entries require the operator role.
type Key struct {
	Key string `path:"key"`
}

// ShowKeyValue is GET /kv/{key}.
var ShowKeyValue = wire.Op[Key, KeyValue]{
	ID:      "showKeyValue",
	Method:  http.MethodGet,
	Path:    "/kv/{key}",
	Role:    odb.Operator,
	Summary: "Get a key/value store entry and its value.",
}

// PutKeyValueInput is the input of [PutKeyValue].
type PutKeyValueInput struct {
	Key  string      `path:"key"`
	Body SetKeyValue `body:"json"`
}

// PutKeyValue is PUT /kv/{key}.
var PutKeyValue = wire.Op[PutKeyValueInput, KeyValue]{
	ID:       "putKeyValue",
	Method:   http.MethodPut,
	Path:     "/kv/{key}",
	Role:     odb.Operator,
	Effect:   wire.Mutating,
	MaxBody:  4 * wire.SmallBody,
	TooLarge: "the value is too large; the limit is " + odb.Size(wire.SmallBody).String(),
	Summary:  "Store a value under a key. Returns a conflict if the condition in the absent field or the was field is not met.",
}

// DeleteKeyValue is DELETE /kv/{key}.
var DeleteKeyValue = wire.Op[Key, wire.None]{
	ID:      "deleteKeyValue",
	Method:  http.MethodDelete,
	Path:    "/kv/{key}",
	Role:    odb.Operator,
	Summary: "Delete a key/value store entry: a value, list or hash.",
}

// ImportDictionaryOp is POST /dictionaries/{name}/import.
var ImportDictionaryOp = wire.Op[wire.NameAndBody[ImportDictionary], ImportedDictionary]{
	ID:       "importDictionary",
	Method:   http.MethodPost,
	Path:     "/dictionaries/{name}/import",
	Role:     odb.Developer,
	Effect:   wire.Mutating,
	DryRun:   true,
	MaxBody:  4 * wire.SmallBody,
	TooLarge: "the dictionary is too large; the limit is " + odb.Size(odb.MaxDictionary).String(),
	Summary:  "Replace a dictionary's table from a CSV or JSON file in one revision. Creates the dictionary if it does not exist.",
}

// ExportDictionaryInput is the input of [ExportDictionary].
type ExportDictionaryInput struct {
	Name   string `path:"name"`
	Format string `query:"format" help:"csv (default) or json"`
	Raw    bool   `query:"raw" help:"do not put an apostrophe before CSV fields that a spreadsheet would evaluate as formulas"`
}

// ExportDictionary is GET /dictionaries/{name}/export.
var ExportDictionary = wire.Op[ExportDictionaryInput, wire.Raw]{
	ID:      "exportDictionary",
	Method:  http.MethodGet,
	Path:    "/dictionaries/{name}/export",
	Role:    odb.Viewer,
	Media:   "text/csv",
	Summary: "Export a dictionary's table as CSV or JSON.",
}

// TranslateInput is the input of [Translate].
type TranslateInput struct {
	Name string `path:"name"`
	From string `query:"from" required:"handler" help:"source system"`
	To   string `query:"to" required:"handler" help:"target system"`
	Code string `query:"code" required:"handler" help:"code to translate"`
}

// Translate is GET /dictionaries/{name}/translate.
var Translate = wire.Op[TranslateInput, Translated]{
	ID:      "translate",
	Method:  http.MethodGet,
	Path:    "/dictionaries/{name}/translate",
	Role:    odb.Viewer,
	Summary: "Translate a code from one system to another, as a service would. Returns 404 if there is no match.",
}
