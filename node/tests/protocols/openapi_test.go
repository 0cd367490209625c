package protocols_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/channelapi"
)

// trees has a schema with every kind of reference.
type trees struct{}

func (trees) Spec() service.Spec {
	schema := json.RawMessage(`{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"https://schemas.example/tree","$ref":"#/$defs/node","$defs":{
		"node":{"type":"object","required":["name"],"properties":{"name":{"type":"string"},"kids":{"type":"array","items":{"$ref":"#"}},
			"size":{"$ref":"#positive"},"pair":{"$ref":"pair"},"other":{"$ref":"#/$defs/a~1b"},"anything":true,"$ref":{"const":{"$ref":"#/nowhere"}}}},
		"size":{"$anchor":"positive","type":"integer","exclusiveMinimum":0},
		"pair":{"$id":"pair","type":"array","prefixItems":[{"$ref":"#/$defs/first"}],"items":false,"$defs":{"first":{"type":"boolean"}}},
		"a/b":{"type":["string","null"]}}}`)
	return service.Spec{Name: "trees.put", Input: schema, Output: schema}
}

func (trees) Handle(_ context.Context, c *service.Call) ([]byte, error) { return c.Input, nil }

func load(t *testing.T, text []byte) *openapi3.T {
	t.Helper()
	doc, err := openapi3.NewLoader().LoadFromData(text)
	if err == nil {
		err = doc.Validate(t.Context())
	}
	if err != nil || !doc.IsOpenAPI31OrLater() {
		t.Fatalf("invalid OpenAPI 3.1 document: %v\n%s", err, text)
	}
	return doc
}

// inputOf prepares a request for validation against the operation at a path template.
func inputOf(t *testing.T, doc *openapi3.T, template string, r *http.Request) *openapi3filter.RequestValidationInput {
	t.Helper()
	item := doc.Paths.Value(template)
	if item == nil || item.GetOperation(r.Method) == nil {
		t.Fatalf("the document has no operation %s %s", r.Method, template)
	}
	params := map[string]string{}
	if prefix, name, ok := strings.Cut(template, "{"); ok {
		params[strings.TrimSuffix(name, "}")] = strings.TrimPrefix(r.URL.Path, prefix)
	}
	authenticate := func(_ context.Context, in *openapi3filter.AuthenticationInput) error {
		if in.SecurityScheme.Type != "apiKey" || r.Header.Get(in.SecurityScheme.Name) == "" {
			return errors.New("no API key")
		}
		return nil
	}
	return &openapi3filter.RequestValidationInput{
		Request: r, PathParams: params, Options: &openapi3filter.Options{IncludeResponseStatus: true, AuthenticationFunc: authenticate},
		Route: &routers.Route{Spec: doc, Path: template, PathItem: item, Method: r.Method, Operation: item.GetOperation(r.Method)},
	}
}

func TestDocument(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	n := nodetest.Start(t, nodetest.Options{Compiled: []service.Module{service.Compiled("trees", trees{})}})
	n.Deploy("orders", kittest.Read(t, "testdata/openapi/services.ts"))
	n.Apply(kittest.Read(t, "testdata/openapi/definitions.yaml"))
	text := kittest.Must(n.API.Fetch(t.Context(), channelapi.DescribeChannels, channelapi.DescribeChannelsInput{Server: n.Traffic + "/"}))(t)
	doc := load(t, text)

	t.Run("content", func(t *testing.T) {
		for _, private := range []string{"hidden", "partner", "acme"} {
			if bytes.Contains(text, []byte(private)) {
				t.Errorf("the document contains %q", private)
			}
		}
		files := doc.Paths.Value("/files/{rest}")
		if got := files.Get.OperationID + " " + files.Patch.OperationID; got != "files.get files.text" {
			t.Errorf("got the operations %s, want ANY to yield to the PATCH channel", got)
		}
		if got, want := string(kittest.Must(json.Marshal(doc.Paths.Value("/secured").Get.Security))(t)), `[{"basic":[]},{"apikey.X-Api-Key":[]},{"jwt":["orders"]}]`; got != want {
			t.Errorf("got the security %s, want %s", got, want)
		}
		if again := kittest.Must(n.API.Fetch(t.Context(), channelapi.DescribeChannels, channelapi.DescribeChannelsInput{Server: n.Traffic}))(t); !bytes.Equal(again, text) {
			t.Error("the document differs between two requests")
		}
	})
	t.Run("selection", func(t *testing.T) {
		one := load(t, kittest.Must(n.API.Fetch(t.Context(), channelapi.DescribeChannels, channelapi.DescribeChannelsInput{Channel: []string{"get_order"}}))(t))
		if got := one.Paths.Value("/orders/{id}").Operations(); one.Paths.Len() != 1 || len(got) != 1 || got["PUT"].OperationID != doc.Paths.Value("/orders/{id}").Put.OperationID {
			t.Errorf("got %v, want only PUT with the ID that it has in the complete document", got)
		}
		if one.Components.Schemas["trees.put.Input"] != nil {
			t.Error("the document has the schema of a channel that was not selected")
		}
		for want, q := range map[string]channelapi.DescribeChannelsInput{
			"does not exist": {Channel: []string{"x"}}, "is disabled": {Channel: []string{"disabled"}}, "without credentials": {Server: "https://a:b@api.example"},
		} {
			if _, err := n.API.Fetch(t.Context(), channelapi.DescribeChannels, q); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want an error with %q", err, want)
			}
		}
	})
	t.Run("conformance", func(t *testing.T) { conformance(t, n, doc) })
}

// conformance checks that the validator and the node agree on each request, and that every
// response is described.
func conformance(t *testing.T, n *nodetest.Node, doc *openapi3.T) {
	const (
		order = `{"id":1,"total":"2.50","note":null,"tags":["a"]}`
		title = "--b\r\nContent-Disposition: form-data; name=\"title\"\r\n\r\nT\r\n"
		file  = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\nContent-Type: application/octet-stream\r\n\r\nabc\r\n"
		jsonT = "Content-Type: application/json"
		parts = "Content-Type: multipart/form-data; boundary=b"
	)
	for _, tc := range []struct {
		request, template, header, body string
		valid                           bool
		status                          int
	}{
		{"GET /orders/7?view=full&tags=a&tags=b", "/orders/{id}", "", "", true, 200},
		{"GET /orders/7", "/orders/{id}", "", "", false, 400},
		{"GET /orders/0?view=a", "/orders/{id}", "", "", false, 400},
		{"GET /orders/7?view=a&limit=x", "/orders/{id}", "", "", false, 400},
		{"GET /orders/404?view=a", "/orders/{id}", "", "", true, 404},
		{"GET /orders/500?view=a", "/orders/{id}", "", "", true, 500},
		{"PUT /orders/7", "/orders/{id}", jsonT, `{"total":"2.50","note":null,"tags":[]}`, true, 201},
		{"PUT /orders/7", "/orders/{id}", "Content-Type: application/x-www-form-urlencoded", "total=2.50&note=n&tags=a", true, 201},
		{"PUT /orders/7", "/orders/{id}", jsonT, `{"total":"2.50","note":1,"tags":[]}`, false, 400},
		{"PUT /orders/7", "/orders/{id}", "", "", false, 400},
		{"PUT /orders/7", "/orders/{id}", "Content-Type: image/png", "x", false, 415},
		{"DELETE /orders/7", "/orders/{id}", "", "", true, 204},
		{"POST /separate/x", "/separate/{id}", jsonT, order, true, 200},
		{"POST /separate/1", "/separate/{id}", jsonT, `{"total":"2.50","note":null,"tags":[]}`, false, 400},
		{"POST /later", "/later", jsonT, order, true, 202},
		{"POST /upload", "/upload", parts, title + file + "--b--", true, 200},
		{"POST /upload", "/upload", parts, title + "--b--", false, 400},
		{"POST /rows", "/rows", jsonT, `[{"n":1}]`, true, 200},
		{"POST /rows", "/rows", "Content-Type: text/csv", "n\n1\n", true, 200},
		{"POST /trees/oak", "/trees/{name}", jsonT, `{"kids":[{"name":"a","size":1,"pair":[true],"other":null}]}`, true, 200},
		{"POST /trees/oak", "/trees/{name}", jsonT, `{"kids":[{"size":1}]}`, false, 400},
		{"POST /trees/oak", "/trees/{name}", jsonT, `{"size":0}`, false, 400},
		{"POST /trees/oak", "/trees/{name}", jsonT, `{"pair":[1]}`, false, 400},
		{"POST /trees/oak", "/trees/{name}", jsonT, `{"other":1}`, false, 400},
		{"GET /files/a%2Fb", "/files/{rest}", "", "", true, 200},
		{"PATCH /files/a/b", "/files/{rest}", "Content-Type: text/plain", "x", true, 200},
		{"POST /raw", "/raw", "Content-Type: image/png", "x", true, 200},
		{"POST /soap", "/soap", "Content-Type: text/xml", `<Envelope xmlns="http://schemas.xmlsoap.org/soap/envelope/"><Body><a/></Body></Envelope>`, true, 200},
		{"GET /secured", "/secured", "", "", false, 401},
		{"GET /secured", "/secured", "X-API-Key: hidden-api-key", "", true, 200},
		{"GET /secured", "/secured", "X-API-Key: hidden-api-key", "", true, 429},
	} {
		method, target, _ := strings.Cut(tc.request, " ")
		r := kittest.Must(http.NewRequestWithContext(t.Context(), method, doc.Servers[0].URL+target, strings.NewReader(tc.body)))(t)
		var headers []string
		if name, value, ok := strings.Cut(tc.header, ": "); ok {
			r.Header.Set(name, value)
			headers = []string{name, value}
		}
		in := inputOf(t, doc, tc.template, r)
		if err := openapi3filter.ValidateRequest(t.Context(), in); (err == nil) != tc.valid {
			t.Errorf("%s %s: the validator reports %v, want valid=%v", tc.request, tc.body, err, tc.valid)
		}
		got := n.Do(method, target, tc.body, headers...)
		validate := func(body string) error {
			return openapi3filter.ValidateResponse(t.Context(), &openapi3filter.ResponseValidationInput{
				RequestValidationInput: in, Status: got.Status, Header: got.Header, Body: io.NopCloser(strings.NewReader(body)), Options: in.Options,
			})
		}
		if err := validate(got.Body); err != nil || got.Status != tc.status {
			t.Errorf("%s %s: got %d %s, want %d; the validator reports %v", tc.request, tc.body, got.Status, got.Body, tc.status, err)
		}
		if typed := tc.status >= 400 || tc.status == 201 || tc.status == 202; typed && validate("{}") == nil {
			t.Errorf("%s: the document also accepts an empty object as the response", tc.request)
		}
	}
}
