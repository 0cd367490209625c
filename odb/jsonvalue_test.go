package odb_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

func TestJSONValue(t *testing.T) {
	t.Parallel()
	deep := func(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) }
	for name, tc := range map[string]struct{ text, want string }{
		"keys are sorted":     {`{"b": 1, "a" : {"d":[ ], "c":{}}}`, `{"a":{"c":{},"d":[]},"b":1}`},
		"digits stay":         {`[1.0, 1e3, -0, 123456789012345678901234567890]`, `[1.0,1e3,-0,123456789012345678901234567890]`},
		"texts":               {`"<a href=\"x\">\u0041\/&"`, `"<a href=\"x\">A/&"`},
		"null is no value":    {`null`, ``},
		"null inside":         {`{"a":null}`, `{"a":null}`},
		"false and zero":      {`[false,0,""]`, `[false,0,""]`},
		"levels":              {deep(40), deep(40)},
		"too deep":            {deep(42), "error: is nested more than 40 levels"},
		"much too deep":       {deep(1000), "error: nesting exceeds 50 levels"},
		"too many values":     {"[" + strings.Repeat("1,", 5000) + "1]", "error: contains more than 5000 values"},
		"too long":            {`"` + strings.Repeat("x", 65<<10) + `"`, "error: bytes, the limit is 65536"},
		"a key that is twice": {`{"a":1,"a":2}`, "error: duplicate key"},
		"two values":          {`1 2`, "error: "},
		"nothing":             {``, "error: "},
		"no JSON":             {`{a}`, "error: "},
	} {
		var j odb.JSON
		err := j.UnmarshalJSON([]byte(tc.text))
		if want, bad := strings.CutPrefix(tc.want, "error: "); bad {
			if err == nil || !strings.Contains(err.Error(), want) || len(err.Error()) > 200 {
				t.Errorf("%s: %.100s, %v; want an error with %q", name, j, err, want)
			}
			continue
		}
		if err != nil || string(j) != tc.want || string(j.Raw()) != tc.want {
			t.Errorf("%s: %s, %v; want %s", name, j, err, tc.want)
		}
		var again odb.JSON
		text, err := json.Marshal(struct{ V odb.JSON }{j})
		if err != nil || json.Unmarshal(text, &struct{ V *odb.JSON }{&again}) != nil || again != j {
			t.Errorf("%s: %s came back as %s, %v", name, j, again, err)
		}
	}
}

// anyValue makes up a value that a payload may have.
func anyValue(r *rand.Rand, depth int) any {
	kinds := 8
	if depth > 5 {
		kinds = 5
	}
	switch r.IntN(kinds) {
	case 0:
		return nil
	case 1:
		return r.IntN(2) == 0
	case 2:
		return json.Number([]string{"0", "-1", "1.0", "1e3", "12345678901234567890", "0.10"}[r.IntN(6)])
	case 3, 4:
		return texts[r.IntN(len(texts))]
	case 5:
		list := make([]any, r.IntN(4))
		for i := range list {
			list[i] = anyValue(r, depth+1)
		}
		return list
	}
	object := map[string]any{}
	for range r.IntN(4) {
		object[texts[r.IntN(len(texts))]] = anyValue(r, depth+1)
	}
	return object
}

// What a payload holds comes back from a file as it was.
func TestPayloadInFiles(t *testing.T) {
	t.Parallel()
	seed := testkit.Seed(t)
	for i := range 300 {
		payload := anyValue(rand.New(rand.NewPCG(seed, uint64(i))), 0)
		raw, err := json.Marshal(map[string]any{"service": "s", "interval": "1h", "payload": payload})
		if err != nil {
			t.Fatal(err)
		}
		spec, err := odb.Decode("job", raw)
		if err != nil {
			t.Fatalf("Decode(%s): %v", raw, err)
		}
		doc, err := odb.Encode(spec)
		if err != nil {
			t.Fatal(err)
		}
		file, err := odb.FormatDocuments([]odb.Definition{{Kind: "job", Name: "n", Spec: doc}})
		if err != nil {
			t.Fatal(err)
		}
		back, err := odb.Decode("job", readOne(t, string(file)).Spec)
		if err != nil {
			t.Fatalf("%s was written as\n%s\n%v", doc, file, err)
		}
		if again, err := odb.Encode(back); err != nil || string(again) != string(doc) {
			t.Fatalf("%s was written as\n%s\nand read as %s, %v", doc, file, again, err)
		}
	}
}

// The largest values that are taken can be read back from a file.
func TestLargePayloadInFiles(t *testing.T) {
	t.Parallel()
	lines := make([]string, 2400)
	for i := range lines {
		lines[i] = fmt.Sprintf(`"k%d":[1]`, i)
	}
	for name, payload := range map[string]string{
		"many":  "{" + strings.Join(lines, ",") + "}",
		"deep":  strings.Repeat(`{"a":[`, 20) + strings.Repeat(`]}`, 20),
		"lists": strings.Repeat(`[`, 40) + strings.Repeat(`]`, 40),
	} {
		doc := json.RawMessage(`{"service":"s","interval":"1h","payload":` + payload + `}`)
		if _, err := odb.Decode("job", doc); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		file, err := odb.FormatDocuments([]odb.Definition{{Kind: "job", Name: "n", Spec: doc}})
		if err != nil {
			t.Fatal(err)
		}
		if got := readOne(t, string(file)).Spec; len(got) != len(doc) {
			t.Errorf("%s: of %d bytes %d came back", name, len(doc), len(got))
		}
	}
}
