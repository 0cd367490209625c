package client

import (
	"context"
	"net/http"
	"net/url"

	"signalbox.internal/node/api"
)

// ImportDictionary is an alias for [api.ImportDictionary].
type ImportDictionary = api.ImportDictionary

// ImportedDictionary is an alias for [api.ImportedDictionary].
type ImportedDictionary = api.ImportedDictionary

// Translated is an alias for [api.Translated].
type Translated = api.Translated

// ImportDictionary replaces the table of a dictionary, which it makes when there is none.
func (c *Client) ImportDictionary(ctx context.Context, name string, in ImportDictionary) (ImportedDictionary, error) {
	var out ImportedDictionary
	err := c.post(ctx, path("dictionaries", name, "import"), in, &out)
	return out, err
}

// ExportDictionary returns the table of a dictionary as csv or json. In CSV, codes that look like
// formulas have an apostrophe before them, which ImportDictionary removes.
func (c *Client) ExportDictionary(ctx context.Context, name, format string) ([]byte, error) {
	v := url.Values{}
	set(v, "format", format)
	_, raw, err := c.raw(ctx, request{method: http.MethodGet, path: path("dictionaries", name, "export"), query: v})
	return raw, err
}

// ExportRawDictionary returns the table of a dictionary as CSV without those apostrophes.
func (c *Client) ExportRawDictionary(ctx context.Context, name string) ([]byte, error) {
	_, raw, err := c.raw(ctx, request{method: http.MethodGet, path: path("dictionaries", name, "export"), query: url.Values{"raw": {"true"}}})
	return raw, err
}

// Translate returns the code that a system has for that of another one.
func (c *Client) Translate(ctx context.Context, name, from, to, code string) (Translated, error) {
	var out Translated
	err := c.get(ctx, path("dictionaries", name, "translate"), url.Values{"from": {from}, "to": {to}, "code": {code}}, &out)
	return out, err
}
