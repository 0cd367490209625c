package command

import (
	"encoding/json"
	"slices"
	"testing"

	"go.yaml.in/yaml/v4"
)

func TestYAMLKeepsOrderAndValues(t *testing.T) {
	in := `{"z":1,"a":{"y":true,"b":null,"list":[1,2.5,"3",[],{}]},"text":"a\nb\n","num":"12","yes":"yes","big":12345678901234567890,"e":"ż\u0001"}`
	out, err := JSONToYAML([]byte(in))
	if err != nil {
		t.Fatal(err)
	}
	var document yaml.Node
	if err := yaml.Load(out, &document); err != nil {
		t.Fatalf("%v in\n%s", err, out)
	}
	var order string
	for pair := range slices.Chunk(document.Content[0].Content, 2) {
		order += pair[0].Value + " "
	}
	if want := "z a text num yes big e "; order != want {
		t.Errorf("order is %q, want %q:\n%s", order, want, out)
	}
	digits, err := JSONToYAML([]byte(`{"a":12345678901234567.89,"b":6.30,"c":12345678901234567890,"d":1e21}`))
	if want := "a: 12345678901234567.89\nb: 6.30\nc: 12345678901234567890\nd: 1e+21\n"; err != nil || string(digits) != want {
		t.Errorf("numbers are written as\n%s, %v; want\n%s", digits, err, want)
	}
	var got, want map[string]any
	if err := yaml.Unmarshal(out, &got); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal([]byte(in), &want); err != nil {
		t.Fatal(err)
	}
	for _, key := range []string{"a", "text", "num", "yes", "e"} {
		x, _ := json.Marshal(got[key])
		y, _ := json.Marshal(want[key])
		if string(x) != string(y) {
			t.Errorf("%s is %s, want %s:\n%s", key, x, y, out)
		}
	}
}

// Scripts may read the output with a parser of YAML 1.1.
func TestYAMLQuotesAmbiguousStrings(t *testing.T) {
	got, err := JSONToYAML([]byte(`[{"on":["no","12:30","010","2027-01-08","","a b"],"text":"a\nb\n","none":[]}]`))
	const want = "- \"on\":\n  - \"no\"\n  - \"12:30\"\n  - \"010\"\n  - \"2027-01-08\"\n  - \"\"\n  - a b\n  text: |\n    a\n    b\n  none: []\n"
	if err != nil || string(got) != want {
		t.Errorf("JSONToYAML() = %v\n%s\nwant\n%s", err, got, want)
	}
}

func TestJSONIsNotEscapedForHTML(t *testing.T) {
	got, err := toJSON(map[string]string{"a": "<&>"})
	if err != nil || string(got) != "{\n  \"a\": \"<&>\"\n}\n" {
		t.Errorf("toJSON() = %q, %v", got, err)
	}
}

func TestListIsNeverNull(t *testing.T) {
	got, err := toJSON(NotNil([]int(nil)))
	if err != nil || string(got) != "[]\n" {
		t.Errorf("toJSON() = %q, %v", got, err)
	}
}
