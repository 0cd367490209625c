package folder

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// maxStem limits the part of a file name that comes from a definition's name, in bytes.
const maxStem = 200

// placeDefinitions assigns each definition to the file that already has it, or to a new one.
func (w *writer) placeDefinitions(defs []projectapi.ProjectDefinition) error {
	unplaced := map[string]projectapi.ProjectDefinition{}
	for _, d := range defs {
		unplaced[d.Kind+"/"+d.Name] = d
	}
	existing, _, err := definitionFiles(w.files)
	if err != nil {
		return err
	}
	taken := map[string]bool{}
	for _, name := range existing {
		taken[strings.ToLower(name)] = true
		if err := w.updateFile(name, unplaced); err != nil {
			return err
		}
	}
	for _, d := range defs {
		if _, ok := unplaced[d.Kind+"/"+d.Name]; !ok {
			continue
		}
		if err := cmp.Or(odb.CheckName(d.Kind), odb.CheckName(d.Name)); err != nil {
			return err
		}
		stem := path.Join(definitionsDir, d.Kind, textlimit.Prefix(fileName(d.Name), maxStem))
		name := stem + ".yaml"
		for n := 2; taken[strings.ToLower(name)]; n++ {
			name = fmt.Sprintf("%s-%d.yaml", stem, n)
		}
		taken[strings.ToLower(name)] = true
		w.own(name, []byte(d.Text))
	}
	return nil
}

// updateFile decides on the content of an existing file, and removes its definitions from unplaced.
// A file of the user's remains as it is, with its comments, unless one of its definitions changed.
func (w *writer) updateFile(name string, unplaced map[string]projectapi.ProjectDefinition) error {
	content, err := readFile(w.files, name)
	if err != nil {
		return err
	}
	docs, err := odb.ParseDocuments(name, content)
	if err != nil {
		return err
	}
	if w.partial && !slices.ContainsFunc(docs, func(doc odb.Document) bool {
		key := doc.Kind + "/" + odb.CleanName(doc.Name)
		return unplaced[key].Kind != "" || w.renamed[key]
	}) {
		return nil
	}
	w.replaced = append(w.replaced, name)
	exported := w.previous.wrote(name, content)
	var texts []string
	changed, local := false, false
	for _, doc := range docs {
		key := doc.Kind + "/" + odb.CleanName(doc.Name)
		if d, ok := unplaced[key]; ok {
			delete(unplaced, key)
			texts, changed = append(texts, d.Text), changed || !sameSpec(doc, d)
		} else if !exported || w.partial && !w.renamed[key] {
			text, err := odb.FormatDocuments([]odb.Definition{{Kind: doc.Kind, Name: doc.Name, Spec: doc.Spec}})
			if err != nil {
				return err
			}
			texts, local = append(texts, string(text)), !exported
			if !w.partial || w.renamed[key] {
				w.warn("%s: %s is not part of the export and was left in place", name, key)
			}
		}
	}
	if len(texts) == 0 {
		return nil
	}
	updated, err := render(name, texts)
	switch {
	case err != nil:
		return err
	case !local && (exported || changed || digest(content) == digest(updated)):
		w.own(name, updated)
	case changed:
		w.wanted[name] = updated
	default:
		w.wanted[name] = content
	}
	return nil
}

// sameSpec reports whether a document means the same as an exported definition.
func sameSpec(doc odb.Document, d projectapi.ProjectDefinition) bool {
	parsed, err := odb.ParseDocuments(d.Name, []byte(d.Text))
	return err == nil && len(parsed) == 1 && bytes.Equal(canonical(doc), canonical(parsed[0]))
}

// canonical returns a spec without its defaults, or as it is if only a cluster can complete it.
func canonical(doc odb.Document) []byte {
	if spec, err := odb.Decode(doc.Kind, doc.Spec); err == nil {
		if encoded, err := odb.Encode(spec); err == nil {
			return encoded
		}
	}
	return doc.Spec
}

// render joins YAML documents in the format that a file's name requires.
func render(name string, texts []string) ([]byte, error) {
	joined := []byte(strings.Join(texts, "---\n"))
	if !strings.EqualFold(path.Ext(name), ".json") {
		return joined, nil
	}
	docs, err := odb.ParseDocuments("export", joined)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	err = e.Encode(docs)
	return b.Bytes(), err
}
