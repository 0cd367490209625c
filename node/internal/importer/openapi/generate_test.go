package openapi_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"signalbox.internal/node/internal/importer/openapi"
	"signalbox.internal/node/wire/generatorapi"
	"signalbox.internal/odb"
)

// withSchemas returns a document whose only operation returns the schema A.
func withSchemas(schemas string) string {
	return `openapi: 3.1.0
paths: {/a: {get: {responses: {200: {content: {application/json: {schema: {$ref: "#/components/schemas/A"}}}}}}}}
components: {schemas: {` + schemas + `}}`
}

func generate(document, operation string) (generatorapi.GeneratedClient, error) {
	return openapi.Generate(generatorapi.GenerateClientRequest{Name: "shop", Document: document, Operation: operation})
}

func ref(name string) string { return `{$ref: "#/components/schemas/` + name + `"}` }

func check(t *testing.T, document, code, warning string) {
	t.Helper()
	got, err := generate(document, "")
	if err != nil {
		t.Fatal(err)
	}
	source, _, _ := strings.Cut(strings.Join(strings.Fields(got.Source), " "), "const connection")
	if !strings.Contains(source, code) {
		t.Errorf("got %s\nwant it to contain %s", source, code)
	}
	if warnings := strings.Join(got.Warnings, "\n"); !strings.Contains(warnings, warning) || warning == "" && warnings != "" {
		t.Errorf("warnings = %q, want %q", warnings, warning)
	}
}

func TestSchemas(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ schemas, code, warning string }{
		"nullable in 3.0":   {`A: {type: string, nullable: true}`, `A = string | null;`, ""},
		"nullable in 3.1":   {`A: {type: [integer, "null"]}`, `A = number | null;`, ""},
		"enum":              {`A: {enum: [a, 1, true, null, 2020-01-01]}`, `A = "a" | 1 | true | null | "2020-01-01";`, ""},
		"unquoted enum":     {`A: {type: string, enum: [1]}`, `A = "1";`, ""},
		"list of unions":    {`A: {items: {oneOf: [{const: a}, {type: boolean}]}}`, `A = Array<"a" | boolean>;`, ""},
		"map":               {`A: {additionalProperties: {type: number}}`, `A = { [key: string]: number };`, ""},
		"required":          {`A: {required: [a, c], properties: {a: {}, b-b: false, c: {readOnly: true}}}`, `{ a: unknown; "b-b"?: never; c?: unknown; }`, ""},
		"allOf":             {`A: {type: object, allOf: [` + ref("Blob") + `, {oneOf: [{const: 1}, {const: 2}]}]}, Blob: {}`, `A = Blob_2 & (1 | 2);`, ""},
		"merge key":         {`B: &b {type: string}, A: {<<: *b, nullable: true}`, `A = string | null;`, ""},
		"recursion":         {`A: {items: ` + ref("A") + `}`, `A = A[];`, ""},
		"cycle":             {`A: {oneOf: [` + ref("B") + `]}, B: {allOf: [` + ref("A") + `, {type: string}]}`, `B = string;`, "include each other"},
		"missing reference": {`A: {items: ` + ref("B") + `}`, `A = unknown[];`, "#/components/schemas/A/items: the reference"},
		"invalid keyword":   {`A: {type: string, required: true}`, `A = string;`, "required is ignored"},
		"invalid type":      {`A: {type: file}`, `A = unknown;`, `the type "file"`},
		"comment":           {`A: {description: "*/ x\u2028@ts-ignore \e", deprecated: true}`, `/** *\/ x \@ts-ignore @deprecated */`, ""},
	} {
		t.Run(name, func(t *testing.T) { check(t, withSchemas(c.schemas), c.code, c.warning) })
	}
}

func TestOperations(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ paths, code, warning string }{
		"duplicate ID":         {`/a: {get: {operationId: getOk}}`, `function getOk_2(`, ""},
		"undeclared parameter": {`"/a/{id}": {get: {}}`, `getAById(ctx: Ctx, args: { path: { id: string; }; },`, "not declared"},
		"override":             {`/a: {parameters: [{name: q, in: query}], get: {parameters: [{name: q, in: query, required: true}]}}`, `query: { q: unknown; };`, ""},
		"cookie":               {`/a: {get: {parameters: [{name: c, in: cookie}]}}`, `getA(ctx: Ctx, options`, `the cookie "c" is omitted`},
		"matrix":               {`"/a/{id}": {get: {parameters: [{name: id, in: path, style: matrix}]}}`, "", "skipped, because the parameter style matrix"},
		"own server":           {`/a: {servers: [{url: "http://127.0.0.1/b"}], get: {}}`, "getA(", "its own server http://127.0.0.1/b"},
		"full URL":             {`"//host/a": {get: {}}`, "", "must start with one slash"},
		"circular parameter":   {`/a: {get: {parameters: [{$ref: "#/paths/~1a/get/parameters/0"}]}}`, "getA(", "circular"},
		"optional body":        {`/a: {get: {responses: {200: {content: {"*/*": {schema: {type: boolean}}}}, 204: {}}}}`, "ApiResult<boolean | undefined>", ""},
	} {
		t.Run(name, func(t *testing.T) { check(t, "openapi: 3.0\npaths: {/ok: {get: {}}, "+c.paths+"}", c.code, c.warning) })
	}
}

func TestEncodings(t *testing.T) {
	t.Parallel()
	yaml := withSchemas(`A: {const: "Größe"}`)
	json := "{\n\t" + `"openapi": "3.0.1", "paths": {"/a": {"get": {"parameters": [{"name": "Größe", "in": "query"}]}}}}`
	for _, document := range []string{yaml, json} {
		check(t, "\ufeff"+strings.ReplaceAll(document, "\n", "\r\n"), `"Größe"`, "")
	}
}

func TestReferencesAreNotLoaded(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the reference was downloaded") }))
	defer server.Close()
	for _, target := range []string{server.URL + "/a.yaml", "testdata/shop.yaml#/components/schemas/Order"} {
		check(t, withSchemas(`A: {$ref: "`+target+`"}`), "A = unknown;", "bundle the document")
	}
}

func TestRejectedDocuments(t *testing.T) {
	t.Parallel()
	var aliases, paths strings.Builder
	aliases.WriteString("a0: &a0 x\n")
	for i := range 20 {
		fmt.Fprintf(&aliases, "a%d: &a%[1]d [*a%d, *a%[2]d, *a%[2]d]\n", i+1, i)
	}
	for i := range 1000 {
		fmt.Fprintf(&paths, `/%d: {$ref: "#/x"}, `, i)
	}
	repeated := "openapi: 3.0.0\npaths: {" + paths.String() + "}\nx: {get: {parameters: [{name: q, in: query, schema: {const: " + strings.Repeat("x", 1<<20) + "}}]}}"
	for want, document := range map[string]string{
		"it is empty":            "",
		"not valid JSON or YAML": "a: [",
		"version 2.0":            `{"swagger":"1.2"}`,
		"version 3.0 or 3.1":     "openapi: 3.10.0",
		"no usable operation":    "openapi: 3.1.0",
		"larger than 16 MiB":     strings.Repeat(" ", openapi.MaxSize+1),
		"100 levels":             strings.Repeat("[", 102) + strings.Repeat("]", 102),
		"levels deep":            "a: &a [*a]",
		"1,000,000 values":       aliases.String(),
		"would exceed 4 MiB":     repeated,
	} {
		if _, err := generate(document, ""); odb.KindOf(err) != odb.Invalid || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func FuzzGenerate(f *testing.F) {
	shop, err := os.ReadFile("testdata/shop.yaml")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(string(shop))
	f.Add(withBody(`A: {allOf: [` + ref("A") + `]}`))
	f.Fuzz(func(t *testing.T, document string) {
		first, err := generate(document, "createOrder")
		if second, _ := generate(document, "createOrder"); err == nil && first.Source != second.Source {
			t.Error("the same document gave two different clients")
		}
	})
}
