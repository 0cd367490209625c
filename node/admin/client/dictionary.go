package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/stateapi"
)

// ImportDictionary is an alias for [api.ImportDictionary].
type ImportDictionary = api.ImportDictionary

// ImportedDictionary is an alias for [api.ImportedDictionary].
type ImportedDictionary = api.ImportedDictionary

// Translated is an alias for [api.Translated].
type Translated = api.Translated

// ImportDictionary replaces the table of a dictionary, which it makes when there is none.
func (c *Client) ImportDictionary(ctx context.Context, name string, in ImportDictionary) (ImportedDictionary, error) {
	return Call(ctx, c, stateapi.ImportDictionary, wire.NameAndBody[ImportDictionary]{Name: name, Body: in})
}

// ExportDictionary returns the table of a dictionary as csv or json. In CSV, codes that look like
// formulas have an apostrophe before them, which ImportDictionary removes.
func (c *Client) ExportDictionary(ctx context.Context, name, format string) ([]byte, error) {
	table, err := Call(ctx, c, stateapi.ExportDictionary, stateapi.ExportDictionaryInput{Name: name, Format: format})
	return table.Body, err
}

// ExportRawDictionary returns the table of a dictionary as CSV without those apostrophes.
func (c *Client) ExportRawDictionary(ctx context.Context, name string) ([]byte, error) {
	table, err := Call(ctx, c, stateapi.ExportDictionary, stateapi.ExportDictionaryInput{Name: name, Raw: true})
	return table.Body, err
}

// Translate returns the code that a system has for that of another one.
func (c *Client) Translate(ctx context.Context, name, from, to, code string) (Translated, error) {
	return Call(ctx, c, stateapi.Translate, stateapi.TranslateInput{Name: name, From: from, To: to, Code: code})
}
