package client

import (
	"context"
	"net/http"
	"net/url"
)

// ImportDictionary makes the table of a dictionary that of a file.
type ImportDictionary struct {
	Table   []byte `json:"table" jsonschema:"base64-encoded file: CSV with system names in the header row, or a JSON array of objects"`
	Charset string `json:"charset,omitempty" jsonschema:"CSV encoding, such as windows-1250; defaults to the encoding that the file declares, then UTF-8"`
	DryRun  bool   `json:"dry_run,omitempty" jsonschema:"report the changes without applying them"`
	Reason  string `json:"reason,omitempty" jsonschema:"reason recorded in the change log"`
}

// ImportedDictionary says what an import changed, or would change.
type ImportedDictionary struct {
	Dictionary string   `json:"dictionary"`
	Revision   int64    `json:"revision" jsonschema:"the ODB's revision, even if nothing changed"`
	Lines      int      `json:"lines" jsonschema:"number of rows, excluding the header"`
	Added      int      `json:"added" jsonschema:"number of rows added"`
	Removed    int      `json:"removed" jsonschema:"number of rows removed"`
	Notes      []string `json:"notes" jsonschema:"codes that map to several other codes"`
	DryRun     bool     `json:"dry_run,omitempty"`
}

// Translated is the code of another system.
type Translated struct {
	Code string `json:"code"`
}

// ImportDictionary replaces the table of a dictionary, which it makes when there is none.
func (c *Client) ImportDictionary(ctx context.Context, name string, in ImportDictionary) (ImportedDictionary, error) {
	var out ImportedDictionary
	err := c.post(ctx, path("dictionaries", name, "import"), in, &out)
	return out, err
}

// ExportDictionary returns the table of a dictionary as csv or json.
func (c *Client) ExportDictionary(ctx context.Context, name, format string) ([]byte, error) {
	v := url.Values{}
	set(v, "format", format)
	_, raw, err := c.raw(ctx, request{method: http.MethodGet, path: path("dictionaries", name, "export"), query: v})
	return raw, err
}

// Translate returns the code that a system has for that of another one.
func (c *Client) Translate(ctx context.Context, name, from, to, code string) (Translated, error) {
	var out Translated
	err := c.get(ctx, path("dictionaries", name, "translate"), url.Values{"from": {from}, "to": {to}, "code": {code}}, &out)
	return out, err
}
