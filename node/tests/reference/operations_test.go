package reference

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

// generatedFunction matches the ID, method and path of an operation in operations.ts.
var generatedFunction = regexp.MustCompile(`(?ms)^(?:export )?const (\w+?)_? = .*?>\('([A-Z]+)', '([^']+)'`)

// TestDeclaredOperationsAreServed compares a node's routes with the operations in node/wire.
// It reads those from operations.ts, which the drift test of app/typegen checks against the source.
func TestDeclaredOperationsAreServed(t *testing.T) {
	t.Parallel()
	declared := map[string]bool{}
	for _, match := range generatedFunction.FindAllStringSubmatch(readFile(t, "../../../frontend/src/api/operations.ts"), -1) {
		declared[strings.Join(match[1:], " ")] = true
	}
	text, err := nodetest.Start(t, nodetest.Options{}).API.Fetch(t.Context(), statusapi.OpenAPI, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	var doc struct {
		Paths map[string]map[string]struct{ OperationID string }
	}
	if err := json.Unmarshal(text, &doc); err != nil {
		t.Fatal(err)
	}
	for path, operations := range doc.Paths {
		for method, op := range operations {
			served := op.OperationID + " " + strings.ToUpper(method) + " " + strings.TrimPrefix(path, "/api/v1")
			if !declared[served] {
				t.Errorf("%s is served, but has no generated function: declare it in node/wire and run make docs", served)
			}
			delete(declared, served)
		}
	}
	for op := range declared {
		t.Errorf("%s is declared in node/wire, but a node does not serve it: add it to the Routes of its feature", op)
	}
}
