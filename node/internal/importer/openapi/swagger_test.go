package openapi

import (
	"fmt"
	"strings"
	"testing"
)

const swaggerDocument = `swagger: 2.0
info: {title: Shop, version: 1.0}
host: shop.example
basePath: /v1
schemes: [http, https]
securityDefinitions: {key: {type: apiKey, in: header, name: X-Key}}
paths:
  /orders:
    post:
      operationId: add
      parameters:
        - {in: query, name: tags, type: array, items: {type: string}}
        - {in: body, name: order, required: true, schema: {$ref: "#/definitions/Order"}}
      responses: {200: {description: ok, schema: {$ref: "#/definitions/Order"}}}
  /search:
    post: {operationId: search, parameters: [{in: formData, name: q, type: string}], responses: {204: {description: ok}}}
definitions:
  Order: {type: object, required: [number], properties: {number: {type: string, maxLength: 8}, parent: {$ref: "#/definitions/Order"}}}
`

func TestSwagger(t *testing.T) {
	t.Parallel()
	client, err := generate("shop", swaggerDocument, "add")
	if err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprint(client.URL, client.Authentication, client.Operations, client.Fields)
	for _, want := range []string{"https://shop.example/v1", "header=X-Key", "/orders  application/json", "/search  application/x-www-form-urlencoded", "[body number] text true 8"} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s; want %s", got, want)
		}
	}
	root, err := parse(swaggerDocument)
	if explode := root.get("paths").get("/orders").get("post").get("parameters").get("0").get("explode"); err != nil || explode.value != false {
		t.Errorf("got explode=%v, %v; want a comma-separated list", explode.value, err)
	}
	for _, change := range [][2]string{{"#/definitions/Order", "other.yaml#/Order"}, {"#/definitions/Order", "#/definitions/None"}, {"maxLength: 8", "maxLength: many"}} {
		if _, err := parse(strings.Replace(swaggerDocument, change[0], change[1], 1)); err == nil || !strings.Contains(err.Error(), "Swagger 2.0") {
			t.Errorf("with %s: got %v", change[1], err)
		}
	}
}
