// Package starter writes the first version of a package that a developer then edits: one service
// that passes its input to a SQL table, an HTTP API or a file. It does not deploy anything.
package starter

import (
	"embed"
	"encoding/json"
	"regexp"
	"strings"
	"text/template"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

//go:embed *.tmpl
var templates embed.FS

var (
	mainFiles = map[string]string{"typescript": "src/main.ts", "python": "main.py"}
	verbs     = map[string]string{"sql": "store", "http": "forward", "file": "write"}
	docs      = map[string]string{
		"sql":  "Stores its input as a row in a SQL table.",
		"http": "Forwards its input to an HTTP API.",
		"file": "Writes its input to a file.",
	}
	notInCode = regexp.MustCompile(`[^a-z0-9]+`)
)

// Generate returns the package. The request's texts appear only in string literals.
func Generate(in integrationapi.CodeRequest) (integrationapi.Code, error) {
	var faults odb.Faults
	if mainFiles[in.Language] == "" {
		faults.Add("/language", "must be typescript or python")
	}
	if verbs[in.Target] == "" {
		faults.Add("/target", "must be sql, http or file")
	}
	if err := faults.Err("generate starter code", in.Name); err != nil {
		return integrationapi.Code{}, err
	}
	var out integrationapi.Code
	values := map[string]any{
		"In": in, "Verb": verbs[in.Target], "Doc": docs[in.Target], "Service": in.Name + "." + verbs[in.Target],
		"Failure": notInCode.ReplaceAllString(strings.ToLower(in.Name), "_") + ".api_failed",
		"Create":  createTable(in.Driver),
	}
	name := in.Language + ".tmpl"
	t, err := template.New(name).Funcs(template.FuncMap{"literal": literal}).ParseFS(templates, name)
	if err != nil {
		return out, err
	}
	var code strings.Builder
	err = t.Execute(&code, values)
	out.Files = map[string]api.File{mainFiles[in.Language]: {Text: code.String()}, "signalbox.yaml": {Text: "name: " + literal(in.Name) + "\n"}}
	return out, err
}

// literal returns a string literal that TypeScript, Python and YAML all read back unchanged.
func literal(text string) string {
	var out strings.Builder
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(text) //nolint:errcheck // a string cannot fail
	return strings.TrimSpace(out.String())
}

// createTable returns nothing for Oracle, which has no IF NOT EXISTS before 23ai.
func createTable(driver string) string {
	text := "TEXT"
	switch driver {
	case "oracle":
		return ""
	case "sqlserver":
		return "IF OBJECT_ID(N'messages') IS NULL CREATE TABLE messages (id NVARCHAR(255) PRIMARY KEY, received_at VARCHAR(40) NOT NULL, payload NVARCHAR(MAX) NOT NULL)"
	case "mysql":
		text = "LONGTEXT"
	}
	return "CREATE TABLE IF NOT EXISTS messages (id VARCHAR(255) PRIMARY KEY, received_at VARCHAR(40) NOT NULL, payload " + text + " NOT NULL)"
}
