package demo

import (
	"encoding/json"
	"fmt"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/odb"
)

// integrationPackage is generated from its model, so that it always matches this release's builder.
const integrationPackage = "demo-stock"

// generateIntegration returns the package and the channel of the demo's integration.
func generateIntegration() (Package, []odb.Document, error) {
	const name = "integrations/" + integrationPackage + ".yaml"
	p := Package{Name: integrationPackage, Files: map[string][]byte{}}
	text, err := files.ReadFile(name)
	if err != nil {
		return p, nil, err
	}
	m, err := generate.Parse(text)
	if err != nil {
		return p, nil, fmt.Errorf("read %s: %w", name, err)
	}
	result := generate.Generate(m)
	if !generate.Valid(result.Problems) {
		return p, nil, fmt.Errorf("%s is invalid: %+v", name, result.Problems)
	}
	for path, code := range result.Files {
		p.Files[path] = []byte(code)
	}
	channel := result.Definitions[0]
	text, err = json.Marshal(map[string]any{"kind": channel.Kind, "name": channel.Name, "spec": channel.Spec})
	if err != nil {
		return p, nil, err
	}
	docs, err := odb.ParseDocuments("demo/"+name, text)
	return p, docs, err
}
