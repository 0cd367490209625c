package admin_test

import (
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/stateapi"
	"signalbox.internal/node/wire/timeseriesapi"
	"signalbox.internal/odb"
)

// dictionaryCalls calls what concerns dictionaries.
func dictionaryCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	must2(c.Call(ctx, stateapi.ImportDictionaryOp, wire.WithNameAndBody("countries", stateapi.ImportDictionary{Table: []byte("erp;shop\nPL;Poland\n")})))(t)
	must2(c.Fetch(ctx, stateapi.ExportDictionary, stateapi.ExportDictionaryInput{Name: "countries"}))(t)
	must2(c.Fetch(ctx, stateapi.ExportDictionary, stateapi.ExportDictionaryInput{Name: "countries", Raw: true}))(t)
	must2(c.RawFiguresTable(ctx, timeseriesapi.FiguresQuery{}))(t)
	_, err := c.Call(ctx, stateapi.Translate, stateapi.TranslateInput{Name: "countries", From: "erp", To: "shop", Code: "PL"}) // the rig's node follows no configuration
	problemOf(t, err, http.StatusNotFound)
}

func TestImportDictionary(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newRig(t)
	c, ctx := r.as(t, odb.Developer), t.Context()
	first := must2(c.Call(ctx, stateapi.ImportDictionaryOp, wire.WithNameAndBody("countries", stateapi.ImportDictionary{Table: []byte("sep=;\r\nerp;shop;\r\nPL;Poland;\r\nDE;\"Ger;many\";\r\n;;\r\n"), DryRun: true})))(t)
	if first.Lines != 2 || first.Added != 2 || !first.DryRun || first.Revision != r.running.Load().Revision() {
		t.Errorf("a dry run says %+v", first)
	}
	_, err := c.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "dictionary", Name: "countries"})
	problemOf(t, err, http.StatusNotFound)
	must2(c.Call(ctx, stateapi.ImportDictionaryOp, wire.WithNameAndBody("countries", stateapi.ImportDictionary{Table: []byte("erp,shop\nPL,Poland\n")})))(t)
	again := must2(c.Call(ctx, stateapi.ImportDictionaryOp, wire.WithNameAndBody("countries", stateapi.ImportDictionary{Table: []byte(`[{"shop":"Polen","erp":"PL"},{"erp":"PL","shop":"Poland"},{"erp":12345678901234567890,"shop":"x"}]`), Reason: "from the shop"})))(t)
	if again.Lines != 3 || again.Added != 3 || again.Removed != 1 || len(again.Notes) != 1 || !strings.Contains(again.Notes[0], `"PL" in erp maps to both "Polen" and "Poland" in shop`) {
		t.Errorf("imported is %+v", again)
	}
	if text := must2(c.Fetch(ctx, stateapi.ExportDictionary, stateapi.ExportDictionaryInput{Name: "countries", Format: "csv"}))(t); string(text) != "shop,erp\nPolen,PL\nPoland,PL\nx,12345678901234567890\n" {
		t.Errorf("exported is %s", text)
	}
	if text := must2(c.Fetch(ctx, stateapi.ExportDictionary, stateapi.ExportDictionaryInput{Name: "countries", Format: "json"}))(t); !strings.HasPrefix(string(text), "[\n  {\"shop\":\"Polen\",\"erp\":\"PL\"},\n") {
		t.Errorf("exported is %s", text)
	}
	same := must2(c.Call(ctx, stateapi.ImportDictionaryOp, wire.WithNameAndBody("countries", stateapi.ImportDictionary{Table: must2(c.Fetch(ctx, stateapi.ExportDictionary, stateapi.ExportDictionaryInput{Name: "countries", Format: "json"}))(t)})))(t)
	if same.Revision != again.Revision || same.Added+same.Removed != 0 {
		t.Errorf("the same once more: %+v", same)
	}
	for name, tc := range map[string]struct{ table, charset, words string }{
		"nothing":       {"", "", "table"},
		"one system":    {"erp\nPL\n", "", "at least two"},
		"not UTF-8":     {"erp,shop\nPL,\xa3\xf3d\xbc\n", "", "windows-1252"},
		"no objects":    {"[1]", "", "entry 1 must be an object"},
		"lists within":  {`[{"a":[1],"b":2}]`, "", "a string or a number"},
		"a code more":   {"a,b\n1,2\n1,2,3\n", "", "line 3 has 3 fields"},
		"no such chars": {"a,b\n", "klingon", "klingon"},
	} {
		_, err := c.Call(ctx, stateapi.ImportDictionaryOp, wire.WithNameAndBody("bad", stateapi.ImportDictionary{Table: []byte(tc.table), Charset: tc.charset}))
		if p := problemOf(t, err, http.StatusUnprocessableEntity); !strings.Contains(p.Error(), tc.words) {
			t.Errorf("%s: %v", name, p)
		}
	}
	windows := must2(c.Call(ctx, stateapi.ImportDictionaryOp, wire.WithNameAndBody("cities", stateapi.ImportDictionary{Table: []byte("a;b\n1;\xa3\xf3d\x9f\n"), Charset: "windows-1250"})))(t)
	if text := must2(c.Fetch(ctx, stateapi.ExportDictionary, stateapi.ExportDictionaryInput{Name: "cities"}))(t); windows.Lines != 1 || string(text) != "a,b\n1,Łódź\n" {
		t.Errorf("of Windows: %s", text)
	}
}

// theDictionaries are those of a node that has none yet.
func theDictionaries() *state.State { return state.New(state.Config{}) }
