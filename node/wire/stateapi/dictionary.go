package stateapi

// ImportDictionary makes the table of a dictionary that of a file.
type ImportDictionary struct {
	Table     []byte `json:"table" jsonschema:"base64-encoded file: CSV with system names in the header row, or a JSON array of objects"`
	Charset   string `json:"charset,omitempty" jsonschema:"encoding of the file, such as windows-1250; defaults to the encoding that the file declares, then UTF-8"`
	Delimiter string `json:"delimiter,omitempty" jsonschema:"CSV field delimiter: one character or tab; detected by default"`
	Quote     string `json:"quote,omitempty" jsonschema:"CSV quote character, or none if quotes are ordinary text; detected by default"`
	Skip      int    `json:"skip,omitempty" jsonschema:"number of lines above the CSV header to ignore"`
	Raw       bool   `json:"raw,omitempty" jsonschema:"keep the apostrophe that a CSV export puts before a code that looks like a formula"`
	DryRun    bool   `json:"dry_run,omitempty" jsonschema:"report the changes without applying them"`
	Reason    string `json:"reason,omitempty" jsonschema:"reason recorded in the change log"`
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
