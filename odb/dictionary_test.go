package odb_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func TestDictionaries(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ table, fault string }{
		"codes":            {"erp,shop\nPL,Poland\nDE,Germany\n", ""},
		"names only":       {"erp,shop", ""},
		"nothing":          {"", "/table"},
		"blank":            {"\n \n", "is empty"},
		"one system":       {"erp\nPL\n", `names only the system "erp"`},
		"no name":          {"erp,,shop\n", "has no system name in column 2"},
		"twice":            {"erp, erp\n", `names the system "erp" twice`},
		"one code more":    {"erp,shop\nPL,Poland\nDE,Germany,x\n", "has 3 codes on line 3, but the first line names 2 systems"},
		"a quote is open":  {"erp,shop\nPL,\"Poland\n", "cannot be parsed at line"},
		"longer than fits": {"erp,shop\n" + strings.Repeat("PL,Poland\n", 110_000), "the limit is 1048576"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec, err := json.Marshal(map[string]string{"table": tc.table})
			if err != nil {
				t.Fatal(err)
			}
			wantFault(t, faults(t, "dictionary", string(spec)), tc.fault)
		})
	}
}

func TestDictionaryRows(t *testing.T) {
	t.Parallel()
	want := [][]string{{"0048", "Poland, the land"}, {"", "Nowhere"}}
	for name, table := range map[string]string{
		"commas":     "erp,shop\n0048,\"Poland, the land\"\n,Nowhere\n",
		"semicolons": "erp;shop\r\n0048;Poland, the land\r\n;Nowhere",
		"CR":         "erp;shop\r0048;Poland, the land\r;Nowhere\r",
		"tabs":       "erp\tshop\n0048\tPoland, the land\n\tNowhere\n",
		"blanks":     "\n erp , shop \n 0048 , \"Poland, the land\"\n\n , Nowhere\n,\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			systems, rows, err := (&odb.DictionarySpec{Table: table}).Rows()
			if err != nil || !reflect.DeepEqual(systems, []string{"erp", "shop"}) || !reflect.DeepEqual(rows, want) {
				t.Errorf("the systems are %q, the codes %q, %v", systems, rows, err)
			}
		})
	}
}
