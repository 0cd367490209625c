package tests_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/definitionapi"
)

const sharedState = `kind: cache
name: rates
spec: {}
---
kind: dictionary
name: countries
spec: {table: "erp,shop\nPL,Poland\n"}
---
kind: variable
name: ports
spec: {value: [80, 443]}
`

// What services share works on a node as in the test kit, which runs the same steps.
func TestSharedState(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	code, err := os.ReadFile(filepath.Join("..", "internal", "runtime", "engine", "quickjs", "testdata", "state", "src", "index.ts"))
	if err != nil {
		t.Fatal(err)
	}
	n.Apply(sharedState)
	n.Deploy("state", string(code))
	for service, want := range map[string]string{"state.tour": "[]", "state.later": "[7,7,8,8]"} {
		a, err := n.API.Invoke(t.Context(), service, nil, "")
		if err != nil || string(a.Body) != want {
			t.Errorf("%s answers %s, %v", service, a.Body, err)
		}
	}
}

var codeBlock = regexp.MustCompile("(?s)```(ts|yaml)\n(.*?)```")

// The examples of docs/reference/state.md run as they stand there.
func TestStateManual(t *testing.T) {
	t.Parallel()
	manual, err := os.ReadFile(filepath.Join("..", "..", "docs", "reference", "state.md"))
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, nodetest.Options{})
	for i, block := range codeBlock.FindAllStringSubmatch(string(manual), -1) {
		if block[1] == "yaml" {
			n.Apply(block[2])
			continue
		}
		n.Deploy(fmt.Sprint("manual", i), block[2])
	}
	for _, tc := range []struct{ service, input, want string }{
		{"shop.admit", `{"customer":"7"}`, `{"admitted":true}`},
		{"shop.highest", `5`, `5`},
		{"shop.highest", `3`, `5`},
		{"shop.rate", `"EUR"`, `{"currency":"EUR","rate":"4.25"}`},
		{"shop.country", `"DE"`, `"Germany"`},
		{"shop.country", `"XX"`, `null`},
		{"stock.reserve", `"a"`, `{"article":"a","fence":1}`},
		{"stock.reserve", `"a"`, `{"article":"a","fence":2}`},
		{"shop.pay", `{"id":"7"}`, `{"paid":"7","by":"first-one"}`},
		{"shop.pay", `{"id":"7"}`, `{"paid":"7","by":"first-one"}`},
	} {
		a, err := n.API.Invoke(t.Context(), tc.service, json.RawMessage(tc.input), "first-one")
		if err != nil || string(a.Body) != tc.want {
			t.Errorf("%s of %s answers %s, %v; want %s", tc.service, tc.input, a.Body, err, tc.want)
		}
	}
	for kind, name := range map[string]string{"dictionary": "countries", "cache": "rates"} {
		used, err := n.API.List(t.Context(), definitionapi.ListReferences, definitionapi.Key{Kind: kind, Name: name})
		if err != nil || len(used) != 1 || used[0].Kind != "service" || !strings.HasPrefix(used[0].Name, "shop.") || used[0].Code == "" {
			t.Errorf("%s %s is used by %+v, %v", kind, name, used, err)
		}
	}
}
