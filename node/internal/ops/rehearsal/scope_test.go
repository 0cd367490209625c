package rehearsal

import (
	"context"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// deployed has the uses of each service. Every package has the same text.
type deployed map[string][]service.Use

func (d deployed) Get(string) (service.Info, bool) { return service.Info{}, true }

func (d deployed) Uses(name string) ([]service.Use, bool) {
	uses, known := d[name]
	return uses, known
}

func (d deployed) Source(context.Context, string) (deploy.Source, error) {
	return deploy.Source{Files: map[string][]byte{"main.ts": []byte(`lookUp('units')`)}}, nil
}

const currentDefinitions = `
- {kind: variable, name: rate, spec: {value: 1}}
- {kind: variable, name: route, spec: {value: /plain}}
- {kind: dictionary, name: countries, spec: {table: "a,b"}}
- {kind: dictionary, name: units, spec: {table: "a,b"}}
- {kind: dictionary, name: unused, spec: {table: "a,b"}}
- {kind: outgoing, name: erp, spec: {url: "http://erp.example"}}
- {kind: service, name: order, spec: {package: p, hash: HASH}}
- {kind: service, name: nested, spec: {package: p, hash: HASH}}
- {kind: service, name: computed, spec: {package: p, hash: HASH}}
- {kind: service, name: plain, spec: {package: p, hash: HASH}}
- {kind: service, name: manual, spec: {package: p, hash: HASH}}
- {kind: channel, name: orders, spec: {path: /orders, service: order}}
- {kind: channel, name: plain, spec: {path: {var: route}, service: plain}}
- {kind: channel, name: off, spec: {path: /off, service: order, enabled: false}}
- {kind: job, name: nightly, spec: {service: computed, interval: 1h}}
- {kind: service, name: tool, spec: {package: p, hash: HASH}}
- {kind: channel, name: agents, spec: {method: POST, path: /mcp, body: mcp, mcp: {tools: [{service: tool, read_only: true}]}}}
`

func plan(t *testing.T, current *odb.Snapshot, yaml string) []odb.PlannedChange {
	t.Helper()
	docs, err := odb.ParseDocuments("test", []byte(strings.NewReplacer("HASH", strings.Repeat("a", 64), "OTHER", strings.Repeat("b", 64)).Replace(yaml)))
	if err != nil {
		t.Fatal(err)
	}
	planned, err := odb.NewPlan(odb.PlanInput{Current: current, Documents: docs})
	if err != nil {
		t.Fatal(err)
	}
	return planned
}

func TestScope(t *testing.T) {
	t.Parallel()
	empty, _ := odb.NewSnapshot(1, nil)
	before := promote.After(empty, plan(t, empty, currentDefinitions))
	code := deployed{
		"order":    {{Kind: service.UseService, Name: "nested"}, {Kind: "http", Name: "erp"}},
		"nested":   {{Kind: "dictionary", Name: "countries"}},
		"computed": {{Kind: odb.KindVariable}},
		"plain":    {},
		"tool":     {{Kind: "http", Name: "crm"}},
		"manual":   {{Kind: odb.KindVariable, Name: "rate"}},
	}
	set := func(yaml string) []odb.PlannedChange { return plan(t, before, yaml) }
	operation := func(op odb.Op, kind, name, newName string) []odb.PlannedChange {
		d, _ := before.Get(kind, name)
		return []odb.PlannedChange{{Change: odb.Change{Op: op, Kind: kind, Name: name, NewName: newName, Spec: d.Spec}}}
	}
	for name, c := range map[string]struct {
		planned            []odb.PlannedChange
		sources, omissions string
	}{
		"nothing":          {nil, "", "unaffected:"},
		"description":      {set(`{kind: dictionary, name: countries, spec: {table: "a,b", description: new}}`), "", "unaffected:"},
		"nested use":       {set(`{kind: dictionary, name: countries, spec: {table: "a,c"}}`), "orders", ""},
		"unrecognized use": {set(`{kind: dictionary, name: units, spec: {table: "a,c"}}`), "plain", "setting:dictionary/units"},
		"no known user":    {set(`{kind: dictionary, name: unused, spec: {table: "a,c"}}`), "", "setting:dictionary/unused"},
		"computed name":    {set(`{kind: variable, name: rate, spec: {value: 2}}`), "nightly", "setting:service/manual"},
		"bound variable":   {set(`{kind: variable, name: route, spec: {value: /new}}`)[:1], "plain nightly", "setting:channel/plain"},
		"nested code":      {set(`{kind: service, name: nested, spec: {package: p, hash: OTHER}}`), "orders", ""},
		"no channel":       {set(`{kind: service, name: manual, spec: {package: p, hash: OTHER}}`), "", "setting:service/manual"},
		"MCP tool":         {set(`{kind: service, name: tool, spec: {package: p, hash: OTHER}}`), "", "setting:channel/agents"},
		"address":          {set(`{kind: outgoing, name: erp, spec: {url: "http://other.example"}}`), "orders", "setting:outgoing/erp"},
		"schedule":         {set(`{kind: job, name: nightly, spec: {service: computed, interval: 2h}}`), "nightly", "setting:job/nightly"},
		"payload":          {set(`{kind: job, name: nightly, spec: {service: computed, interval: 1h, payload: 1}}`), "nightly", ""},
		"new channel":      {set(`{kind: channel, name: new, spec: {path: /new, service: order}}`), "", "new_source:new"},
		"enabled":          {set(`{kind: channel, name: off, spec: {path: /off, service: order}}`), "", "new_source:off"},
		"deleted":          {operation(odb.Delete, "channel", "orders", ""), "", "removed_source:orders"},
		"renamed channel":  {operation(odb.Rename, "channel", "orders", "sales"), "orders>sales", ""},
		"renamed in code":  {operation(odb.Rename, "dictionary", "countries", "lands"), "orders", ""},
	} {
		p := Proposal{Before: before, Planned: c.planned}
		var err error
		if p.Planned, err = p.withVariableUsers(); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got := scopeOf(t.Context(), Config{Services: code, Packages: code}, p)
		var sources, omitted []string
		for _, s := range got.Sources {
			sources = append(sources, strings.Join(slices.Compact([]string{s.Name, s.NewName}), ">"))
		}
		for _, o := range got.Omissions {
			if o.Detail == "" {
				o.Detail = o.Source
			}
			omitted = append(omitted, o.Reason+":"+o.Detail)
		}
		if strings.Join(sources, " ") != c.sources || strings.Join(omitted, " ") != c.omissions {
			t.Errorf("%s: got the sources %v and omissions %v; want %q and %q", name, sources, omitted, c.sources, c.omissions)
		}
	}
}
