package main

import (
	"strings"
	"testing"
)

// generateFeature generates the files for a wire package that typegen does not list.
// In its declarations, ' stands for a backquote.
func generateFeature(t *testing.T, declarations string) (map[string]string, error) {
	t.Helper()
	dir, write := newRepository(t)
	write("node/api/a.go", "package api\n\ntype List[T any] struct {\n\tItems []T `json:\"items\"`\n}\n\ntype Thing struct {\n\tA int `json:\"a\"`\n}\n")
	write("frontend/api/a.go", "package api\n\ntype Thing struct {\n\tB int `json:\"b\"`\n}\n")
	write("odb/a.go", "package odb\n\ntype Report struct {\n\tC int `json:\"c\"`\n}\n")
	write("node/admin/client/a.go", "package client\n\nimport \"signalbox.internal/node/wire\"\n\nvar notADeclaration = wire.Op[wire.None, any]{}\n")
	write("node/wire/shop/a.go", `package shop

import (
	"io"
	"net/http"
	"time"

	released "signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)
`+strings.ReplaceAll(declarations, "'", "`"))
	return generate(dir)
}

const shop = `
type Thing struct {
	Price int 'json:"price"'
}

type Unreferenced struct {
	Note string 'json:"note"'
}

type State string

type Page struct {
	Limit wire.Limit 'query:"limit" help:"at most */ 1000"'
	After string     'query:"after" help:"shadowed"'
}

type Filter struct {
	wire.Name
	Page
	After string    'query:"after"'
	From  time.Time 'query:"from" required:"handler" help:"start ({time})"'
	Own   *bool     'query:"own"'
	Count int       'query:"count" required:"true"'
	State State     'query:"state"'
	Tags  []string  'query:"tag"'
}

type Batch[T any] struct {
	IfMatch string 'header:"If-Match"'
	wire.Body[released.List[T]]
}

type Upload struct {
	Signature string    'header:"X-Signature" required:"true"'
	Body      io.Reader 'body:"application/octet-stream"'
}

type Ping = wire.Name

var (
	List = wire.Op[Filter, released.List[Thing]]{ID: "list", Method: http.MethodGet, Path: "/shops/{name}", Summary: "List " + "things."}
	Put  = wire.Op[Batch[released.Thing], wire.None]{ID: "put", Method: http.MethodPut, Path: "/things", Effect: wire.Destructive, DryRun: true}
)

var Export = wire.Op[wire.None, wire.Raw]{ID: "export", Method: http.MethodGet, Path: "/export"}
var Send = wire.Op[Upload, odb.Report]{ID: "send", Method: http.MethodPost, Path: "/shops/upload/ping", Effect: wire.Destructive}
var Check = wire.Op[Ping, wire.None]{ID: "operation", Method: http.MethodPost, Path: "/shops/{name}/ping", Effect: wire.Mutating, ReadOnlyAt: "/shops/own/ping"}
var SignIn = wire.Op[struct{ Body []byte 'body:"any"' }, wire.Raw]{ID: "signIn", Method: http.MethodPost, Path: "/session"}
`

func TestOperations(t *testing.T) {
	t.Parallel()
	files, err := generateFeature(t, shop)
	if err != nil {
		t.Fatal(err)
	}
	wantFunctions := functionsHead + `import type {
  List,
  Report,
  ShopThing,
  Thing,
} from './types'

const export_ = /* @__PURE__ */ rawOperation<Record<string, never>>('GET', '/export')
export { export_ as export }

/** List things. */
export const list = /* @__PURE__ */ operation<{
  name: string
  /** at most * / 1000 */
  limit?: number
  after?: string
  /** start (RFC 3339, a date and time in UTC, or a duration from now such as 7d) */
  from: string
  own?: boolean
  count: number
  state?: string
  tag?: readonly string[]
}, List<ShopThing>>('GET', '/shops/{name}')

const operation_ = /* @__PURE__ */ operation<{
  name: string
}, void>('POST', '/shops/{name}/ping')
export { operation_ as operation }

export const put = /* @__PURE__ */ operation<{
  'If-Match'?: string
  body: List<Thing>
}, void>('PUT', '/things', { headers: ['If-Match'] })

export const send = /* @__PURE__ */ operation<{
  'X-Signature': string
  body: ArrayBuffer | Blob
}, Report>('POST', '/shops/upload/ping', { binary: true, headers: ['X-Signature'] })

export const signIn = /* @__PURE__ */ rawOperation<{
  body?: unknown
}>('POST', '/session')
`
	if got := files[operationsFile]; got != wantFunctions {
		t.Errorf("got\n%s\nwant\n%s", got, wantFunctions)
	}
	wantRules := rulesHead + `		{"POST", "/shops/own/ping", reads, false},
		{"POST", "/shops/upload/ping", destructive, false},
		{"POST", "/shops/*/ping", changesIt, false},
		{"PUT", "/things", destructive, true},
	}
}
`
	if got := files[rulesFile]; got != wantRules {
		t.Errorf("got\n%s\nwant\n%s", got, wantRules)
	}
	for name, want := range map[string]bool{"ShopThing": true, "Unreferenced": true, "Report": true, "Filter": false, "Upload": false} {
		if got := strings.Contains(files[typesFile], "export interface "+name+" {"); got != want {
			t.Errorf("%s is declared in %s: got %t, want %t", name, typesFile, got, want)
		}
	}
}

func TestInvalidDeclarations(t *testing.T) {
	t.Parallel()
	const get = `{ID: "a", Method: http.MethodGet, Path: "/a"}`
	withFields := func(fields string) string { return "var A = wire.Op[wire.None, wire.None]{" + fields + "}" }
	withInput := func(input string) string { return "var A = wire.Op[" + input + ", wire.None]" + get }
	for want, declarations := range map[string]string{
		"a.go:12:9: ID is id; expected a string literal": withFields(`ID: id`),
		`ID is "a-b"`:                                    withFields(`ID: "a-b"`),
		"Method is verb":                                 withFields(`Method: verb`),
		`Path is base + "/a"`:                            withFields(`Path: base + "/a"`),
		"Effect is effect":                               withFields(`Effect: effect`),
		"DryRun is dry":                                  withFields(`DryRun: dry`),
		"ReadOnlyAt is at":                               withFields(`ReadOnlyAt: at`),
		"require keys":                                   withFields(`"a"`),
		"requires ID, Method and Path":                   withFields(`ID: "a", Path: "/a"`),
		"PUT /a requires an Effect":                      withFields(`ID: "a", Method: http.MethodPut, Path: "/a"`),
		"DELETE /a cannot have an Effect":                withFields(`ID: "a", Method: http.MethodDelete, Path: "/a", Effect: wire.Mutating`),
		"POST /session cannot have an Effect":            withFields(`ID: "a", Method: http.MethodPost, Path: "/session", Effect: wire.Mutating`),
		"the input string is not a struct":               withInput("string"),
		"wrong number of type arguments":                 withInput("wire.Body"),
		"the field Q of node/wire/shop.A requires a tag": withInput("struct{ Q string }"),
		`unknown body format "xml"`:                      withInput(`struct{ B string 'body:"xml"' }`),
		"two parameters are named name":                  withInput(`struct{ wire.Name; Q string 'query:"name"' }`),
		"a query parameter cannot be named body":         withInput(`struct{ B string 'query:"body"' }`),
		"no TypeScript for net/http.Header":              withInput("wire.Body[http.Header]"),
		"the ID a is already used at":                    withInput("wire.None") + "\nvar B = wire.Op[wire.None, wire.None]" + get,
		"declare an operation at package level":          "func op() any { return wire.Op[wire.None, wire.None]" + get + " }",
		"would both be named ShopThing":                  `type Thing struct{ A int 'json:"a"' }; type ShopThing struct{ A int 'json:"a"' }`,
	} {
		_, err := generateFeature(t, declarations)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot the error %v, want %q", declarations, err, want)
		}
	}
}
