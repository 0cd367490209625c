package reference

import (
	"cmp"
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/odb"
)

// formsDir has the catalogs that frontend/src/shared/form/labels.ts applies to the schemas.
const formsDir = "frontend/src/text/forms/"

func readCatalog[T any](t *testing.T, name string) (catalog map[string]T) {
	t.Helper()
	if err := json.Unmarshal([]byte(readFile(t, filepath.Join(root, formsDir, name))), &catalog); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return catalog
}

// lookUp returns the entry for the longest end of a dotted path.
func lookUp[T any](catalog map[string]T, path string) (entry T) {
	for more := true; more; _, path, more = strings.Cut(path, ".") {
		if found, ok := catalog[path]; ok {
			return found
		}
	}
	return entry
}

// formField is a field with the types of its kind for which it applies.
type formField struct {
	odb.Field
	path     string
	selector odb.Field
	types    []string
}

func formFields(t *testing.T) (fields []formField) {
	t.Helper()
	if err := all.Declare(); err != nil {
		t.Fatal(err)
	}
	var walk func(parent formField, inner []odb.Field)
	walk = func(parent formField, inner []odb.Field) {
		for _, f := range inner {
			one := formField{f, parent.path + "." + f.Name, parent.selector, parent.types}
			if !strings.Contains(parent.path, ".") && f.WhenField == one.selector.Name {
				one.types = f.WhenIn
			}
			if f.WhenField != "" && f.WhenField != one.selector.Name && !strings.Contains(parent.path, ".") {
				one.types = nil // another choice selects the field, such as upgrade=websocket
			}
			if f.Item != nil {
				one.Enum, one.Fields = f.Item.Enum, f.Item.Fields
			}
			fields = append(fields, one)
			walk(one, one.Fields)
		}
	}
	for _, k := range odb.Kinds() {
		top := odb.Fields(k.New())
		walk(formField{path: k.Name, selector: top[0], types: top[0].Enum}, top)
	}
	return fields
}

func TestFormFieldsAreTranslated(t *testing.T) {
	german := readCatalog[string](t, "german.json")
	for _, f := range formFields(t) {
		if f.Title == "" || german[f.path] == "" && german[f.Title] == "" {
			t.Errorf("%s: add the title %q to %sgerman.json", f.path, f.Title, formsDir)
		}
	}
	for _, k := range odb.Kinds() {
		texts := []string{k.Help}
		schema, err := json.Marshal(odb.Schema(k))
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range regexp.MustCompile(`"x-one-of":"([^"]+)"`).FindAllSubmatch(schema, -1) {
			texts = append(texts, string(found[1]))
		}
		for _, text := range texts {
			if german[text] == "" {
				t.Errorf("%s: add %q to %sgerman.json", k.Name, text, formsDir)
			}
		}
	}
}

func TestFormChoicesHaveLabels(t *testing.T) {
	choices := readCatalog[json.RawMessage](t, "choices.json")
	for _, f := range formFields(t) {
		entry := lookUp(choices, f.path)
		if len(f.Enum) == 0 || string(entry) == `"verbatim"` {
			continue
		}
		var labels map[string]struct{ En, De string }
		if err := json.Unmarshal(entry, &labels); entry != nil && err != nil {
			t.Fatalf("%s: %v", f.path, err)
		}
		for _, value := range f.Enum {
			if labels[value].En == "" || labels[value].De == "" {
				t.Errorf("%s: add English and German labels for %q to %schoices.json", f.path, value, formsDir)
			}
		}
	}
}

// ordinaryWords are names of types that help also uses in their general sense.
var ordinaryWords = []string{"http", "file", "folder", "topic", "service", "server", "certificate"}

// The form of one type must not explain another. It shows only the selected one among explanations
// of the form "VALUE: text", so those of the type itself and of a choice's values are exempt.
func TestFormHelpFitsTheType(t *testing.T) {
	variants := readCatalog[map[string]string](t, "help.json")
	fields := formFields(t)
	for key := range variants {
		if !slices.ContainsFunc(fields, func(f formField) bool { return strings.HasSuffix("."+f.path, "."+key) }) {
			t.Errorf("%shelp.json: there is no field %s", formsDir, key)
		}
	}
	for _, f := range fields {
		if len(f.types) < 2 || f.selector.Name != "type" && f.selector.Name != "transport" {
			continue
		}
		for _, selected := range f.types {
			help := helpFor(f, lookUp(variants, f.path), selected)
			for _, other := range append([]string{"sqlite"}, f.selector.Enum...) {
				if other == selected || slices.Contains(ordinaryWords, other) || slices.Contains(f.Enum, other) {
					continue
				}
				if regexp.MustCompile(`(?i)\b`+other+`\b`).MatchString(help) && (other != "sqlite" || selected != "sql") {
					t.Errorf("%s: the help for %s mentions %s; add a variant to %shelp.json", f.path, selected, other, formsDir)
				}
			}
		}
	}
}

func helpFor(f formField, variants map[string]string, selected string) string {
	for types, text := range variants {
		if slices.Contains(strings.Split(types, ","), selected) {
			return text
		}
	}
	return cmp.Or(variants["*"], f.Help)
}
