package api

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
