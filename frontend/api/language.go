package api

// LanguageInfo says whether this machine has a compiler whose language server helps
// to write services.
type LanguageInfo struct {
	Available bool   `json:"available"`
	Program   string `json:"program,omitempty"`
	Version   string `json:"version,omitempty"`
}

// LanguageAsk is a question about a package as it is being written.
type LanguageAsk struct {
	Package string            `json:"package" jsonschema:"identifies the package within this page; a different value starts a new workspace"`
	Files   map[string]string `json:"files" jsonschema:"file contents by path within the package"`
	Ask     string            `json:"ask" jsonschema:"diagnostics, completion or hover"`
	Path    string            `json:"path,omitempty" jsonschema:"the file, for completion and hover"`
	// Line and Character are of completion and hover.
	Line      int `json:"line,omitempty" jsonschema:"zero-based"`
	Character int `json:"character,omitempty" jsonschema:"zero-based, in UTF-16 code units"`
}

// LanguageAnswer is what the language server says; of what was asked only.
type LanguageAnswer struct {
	Diagnostics []LanguageDiagnostic `json:"diagnostics,omitempty"`
	Completions []LanguageCompletion `json:"completions,omitempty"`
	Hover       string               `json:"hover,omitempty"`
}

// LanguageDiagnostic is a fault in a file. Places count from 0, in UTF-16 units.
type LanguageDiagnostic struct {
	Path         string `json:"path"`
	Line         int    `json:"line"`
	Character    int    `json:"character"`
	EndLine      int    `json:"end_line"`
	EndCharacter int    `json:"end_character"`
	Severity     string `json:"severity" jsonschema:"error or warning"`
	Message      string `json:"message"`
}

// LanguageCompletion is something that fits at a place.
type LanguageCompletion struct {
	Label  string `json:"label"`
	Kind   int    `json:"kind" jsonschema:"as numbered by the Language Server Protocol"`
	Detail string `json:"detail,omitempty"`
	Sort   string `json:"sort,omitempty" jsonschema:"sort key; defaults to the label"`
}
