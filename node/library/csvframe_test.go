package library

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestCSVOperationOptions(t *testing.T) {
	t.Parallel()
	const row = `[{"no":"A","name":"B"}]`
	for name, tc := range map[string]struct{ op, args, want string }{
		"end mark":       {"csv.parse", `{"text":"no,name\r\nA,B\r\n\u001a"}`, row},
		"PowerShell":     {"csv.parse", `{"text":"#TYPE System.Object\r\n\"no\",\"name\"\r\n\"A\",\"B\"\r\n"}`, row},
		"inch":           {"csv.parse", `{"text":"no,name\nM,Monitor 24\"\nN,x"}`, `[{"no":"M","name":"Monitor 24\""},{"no":"N","name":"x"}]`},
		"skip":           {"csv.parse", `{"text":"\"Stock, 2026\r\n\rno;name\nA;B","skip":2}`, row},
		"skip sep line":  {"csv.parse", `{"text":"sep=^\nStock\nno^name\nA^B","skip":2}`, row},
		"skip all":       {"csv.parse", `{"text":"no,name\nA,B\n","skip":2}`, "no header after the first 2 lines"},
		"skip backwards": {"csv.parse", `{"text":"a","skip":-1}`, "cannot be negative"},
		"title":          {"csv.parse", `{"text":"Stock, March\nno;name;n\nA;B;1"}`, "if line 1 is a title"},
		"account lines":  {"csv.parse", `{"text":"Account;123\nOwner;Ada\n\nDay;Amount;Text\n1.1.;5,50;Food"}`, "if line 1 is a title"},
		"index column":   {"csv.parse", `{"text":",no,name\n0,A,B"}`, "name the column, or export the table without its index column"},
		"totals":         {"csv.parse", `{"text":"1;Rent;5,00\nSum;5,00\n","header":false}`, `[["1","Rent","5,00"],["Sum","5,00"]]`},
		"quoted totals":  {"csv.parse", `{"text":"1;\"Rent\";5,00\nSum;5,00\n","header":false}`, `[["1","Rent","5,00"],["Sum","5,00"]]`},
		"zip":            {"csv.parse", `{"base64":"UEsDBBQA"}`, "this is a ZIP archive"},
		"types": {
			"csv.parse", `{"text":"no;n;day\n007;1.200;1.2.2026\nB;;","types":{"n":"int","day":"date"},"decimal":"comma","dateFormat":"d.M.yyyy"}`,
			`[{"no":"007","n":1200,"day":"2026-02-01"},{"no":"B","n":null,"day":null}]`,
		},
		"types of rows":  {"csv.parse", `{"text":"A;5,00;x","header":false,"types":["string","decimal"],"decimal":","}`, `[["A","5.00","x"]]`},
		"ambiguous":      {"csv.parse", `{"text":"a;n\nx;1\ny;12.000","types":{"n":"int"}}`, `line 3, field n: "12.000" is ambiguous`},
		"decimal mark":   {"csv.parse", `{"text":"a;n\nx;1.250","types":{"n":"decimal"}}`, `line 2, field n: "1.250" is ambiguous`},
		"fraction":       {"csv.parse", `{"text":"n\n1.5","types":{"n":"int"}}`, `line 2, field n: "1.5" is not an integer`},
		"int64 fraction": {"csv.parse", `{"text":"n\n1.5","types":{"n":"int64"}}`, `line 2, field n: "1.5" is not an integer`},
		"unknown column": {"csv.parse", `{"text":"a\n1","types":{"n":"int"}}`, `types names the column "n"`},
		"no types":       {"csv.parse", `{"text":"a","decimal":"comma"}`, "is required with decimal"},
		"formulas":       {"csv.format", `{"rows":[{"=a":"=1+1","b":-2,"c":"-1.5","d":"+49 30"}],"escapeFormulas":true}`, `"'=a,b,c,d\n'=1+1,-2,-1.5,'+49 30\n"`},
		"formulas, off":  {"csv.format", `{"rows":[["=1+1"]]}`, `"=1+1\n"`},
	} {
		out, err := Ops()[tc.op](t.Context(), json.RawMessage(tc.args))
		if err != nil && !strings.Contains(err.Error(), tc.want) || err == nil && text(t, out) != tc.want {
			t.Errorf("%s: got %s, %v; want %s", name, text(t, out), err, tc.want)
		}
	}
}
