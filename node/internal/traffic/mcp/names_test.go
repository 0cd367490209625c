package mcp

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

func TestAliases(t *testing.T) {
	t.Parallel()
	suffixed := func(stem, name string) string { return stem + "_" + digest(name)[:suffixLength] }
	long := strings.Repeat("x", 64)
	want := aliases{
		"größe": "groesse", "Order No": "Order_No", "$filter": "filter", "café": "cafe", "価格": suffixed("", "価格"), "": suffixed("", ""),
		"from<": suffixed("from", "from<"), "from>": suffixed("from", "from>"), "$top": suffixed("top", "$top"),
		"request id": suffixed(requestIDName, "request id"),
		long + "1":   suffixed(long[:55], long+"1"), long + "2": suffixed(long[:55], long+"2"),
	}
	if got := chooseAliases(append(slices.Sorted(maps.Keys(want)), "top", "a.b-c")); !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// FuzzAliases checks that each argument has a valid name of its own, under which its value reaches the right field.
func FuzzAliases(f *testing.F) {
	f.Add("a b", "a_b", "a_b_"+digest("a b")[:suffixLength])
	f.Add("", "\"", "a/b~")
	f.Fuzz(func(t *testing.T, a, b, c string) {
		own := slices.Compact(slices.Sorted(slices.Values(strings.Split(strings.ToValidUTF8(a+"\n"+b+"\n"+c, "?"), "\n"))))
		names, arguments := chooseAliases(own), map[string]string{}
		for _, name := range own {
			listed, hasAlias := names[name]
			if !hasAlias {
				listed = name
			}
			if _, taken := arguments[listed]; taken || !argumentName.MatchString(listed) {
				t.Fatalf("%q is listed as %q among %q", name, listed, names)
			}
			arguments[listed] = name
		}
		text, _ := json.Marshal(arguments)
		restored, err := names.restore(text)
		var input map[string]string
		if err != nil || json.Unmarshal(restored, &input) != nil || len(input) != len(own) {
			t.Fatalf("got %s and %v for %s", restored, err, text)
		}
		for name, value := range input {
			if name != value {
				t.Errorf("%q has the value of %q", name, value)
			}
		}
	})
}

func TestAdaptedSchemaAcceptsTheSame(t *testing.T) {
	t.Parallel()
	const input = `{"type":"object","additionalProperties":false,"required":["a b/c"],"properties":{` +
		`"a b/c":{"type":"object","properties":{"x y":{"type":"number"}}},"same":{"$ref":"#/properties/a%20b~1c/properties/x%20y"},` +
		`"list":{"type":["array","null"]},"pair":{"type":"array","prefixItems":[{"type":"array"},{}],"items":false}}}`
	tool, err := describe(odb.MCPTool{Service: "s", ReadOnly: true}, service.Spec{Input: json.RawMessage(input)})
	if err != nil || strings.Count(string(tool.InputSchema), `"items":{}`) != 3 {
		t.Fatalf("got %s and %v, want items for three arrays", tool.InputSchema, err)
	}
	schema, err := service.NewValidator(tool.InputSchema)
	if err != nil {
		t.Fatal(err)
	}
	for arguments, valid := range map[string]bool{
		`{"a_b_c":{"x y":1},"same":2,"list":[1,"a"],"pair":[[],1]}`: true,
		`{}`: false, `{"a_b_c":{"x y":"1"}}`: false, `{"a_b_c":{},"same":"2"}`: false, `{"a_b_c":{},"pair":[[],1,2]}`: false,
	} {
		if got := schema.Violations([]byte(arguments)); (len(got) == 0) != valid {
			t.Errorf("%s: got %v, want valid=%t", arguments, got, valid)
		}
	}
}

// A node of the previous release would pass an alias to the service.
func TestAliasesAreListedAfterTheUpgrade(t *testing.T) {
	t.Parallel()
	upgrading := true
	services := infos{"echo": {Spec: service.Spec{Input: json.RawMessage(`{"type":"object","properties":{"$filter":{}}}`)}}}
	spec := &odb.ChannelSpec{MCP: odb.MCPServer{Tools: []odb.MCPTool{{Service: "echo", ReadOnly: true}}}}
	s := NewServer(&Config{Services: services, Upgrading: func() bool { return upgrading }}, odb.Named[*odb.ChannelSpec]{S: spec})
	for _, want := range []string{`"$filter":`, `"filter":`} {
		r := &Request{
			HTTP: httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/mcp", nil),
			Body: []byte(`{"jsonrpc":"2.0","id":1,"method":"tools/list"}`), Call: &service.Call{Deadline: time.Now().Add(time.Minute)},
		}
		r.HTTP.Header.Set("Content-Type", jsonType)
		if got := string(s.Serve(t.Context(), r).Body); !strings.Contains(got, want) {
			t.Errorf("upgrading=%t: got %s, want %s", upgrading, got, want)
		}
		upgrading = false
	}
}
