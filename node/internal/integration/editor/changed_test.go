package editor

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/wire/integrationapi"
)

const remembering = `name: stock
source: {channel: {}, format: csv, fields: [sku, ean, price, qty]}
steps: [{changed: {key: [sku], compare: [price, qty]}}]
targets:
  - {name: a, connection: db, sql: {driver: sqlite, table: a, mode: upsert, key: code}, fields: [{to: code, value: ean}]}
  - {name: b, connection: api, http: {method: POST}, fields: [{to: json.sku, value: sku}]}
`

func rememberingWith(t *testing.T, replacements ...string) model.Model {
	t.Helper()
	m, err := generate.Parse([]byte(strings.NewReplacer(replacements...).Replace(remembering)))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestMemoryEffect(t *testing.T) {
	for name, c := range map[string]struct{ old, now, want string }{
		"renamed target":   {"name: b", "name: c", ""},
		"removed target":   {"  - {name: b", "# {name: b", ""},
		"order of compare": {"[price, qty]}", "[qty, price]}", ""},
		"other target":     {"connection: api", "connection: shop", integrationapi.MemoryOutdated},
		"mapping":          {"value: sku", "value: ean", integrationapi.MemoryOutdated},
		"later filter":     {"qty]}}]", "qty]}}, {filter: {field: qty, is: empty}}]", integrationapi.MemoryOutdated},
		"notation":         {"format: csv", "format: csv, decimal: comma", integrationapi.MemoryOutdated},
		"key":              {"key: [sku]", "key: [ean]", integrationapi.MemoryRestarts},
		"compare":          {"[price, qty]}", "[price]}", integrationapi.MemoryRestarts},
		"removed step":     {"steps:", "# steps:", integrationapi.MemoryDeleted},
	} {
		if got := MemoryEffect(rememberingWith(t), rememberingWith(t, c.old, c.now)); got != c.want {
			t.Errorf("%s: got %q; want %q", name, got, c.want)
		}
	}
}

func TestProposedChangedKey(t *testing.T) {
	for want, replacements := range map[string][]string{
		"[ean]": nil,
		"[sku]": {"mode: upsert", "mode: insert"},
		"[]":    {"mode: upsert", "mode: insert", "sku, ean", "sku, id, ean"},
	} {
		m := rememberingWith(t, replacements...)
		m.Steps[0].Changed = &model.Changed{}
		out, err := Editor{}.Describe(t.Context(), integrationapi.DescribeRequest{Model: m, Step: new(0)})
		if got := fmt.Sprint(out.Model.Steps[0].Changed.Key); err != nil || got != want {
			t.Errorf("got %s, %v; want %s", got, err, want)
		}
	}
}

func TestChangedFollowsRenamedFields(t *testing.T) {
	m := rememberingWith(t)
	for from, to := range map[string]string{"sku": "article", "qty": "stock"} {
		if err := propose.Rename(&m, from, to); err != nil {
			t.Fatal(err)
		}
	}
	if got := fmt.Sprint(m.ChangedStep().Key, m.ChangedStep().Compare); got != "[article] [price stock]" {
		t.Errorf("got %s", got)
	}
}
