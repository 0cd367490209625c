package openapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/getkin/kin-openapi/openapi2"
	"github.com/getkin/kin-openapi/openapi2conv"
)

// fromSwagger converts a Swagger 2.0 document to OpenAPI 3.0. The converter rejects references to other documents.
func fromSwagger(root node) (node, error) {
	if version := fmt.Sprint(root.get("swagger").value); version != "2.0" && version != "2" {
		return node{}, errors.New("its swagger field must have the version 2.0")
	}
	if textSize(root.value) > MaxSize {
		return node{}, errors.New("it is larger than 16 MiB with its aliases expanded; remove the paths that you do not need")
	}
	text, err := convertSwagger(withDefaults(root))
	if err != nil {
		return node{}, fmt.Errorf("it is not a valid, self-contained Swagger 2.0 document: %s", plain(err.Error()))
	}
	value, err := parseTree(string(text))
	return node{value: value, pointer: "#"}, err
}

func convertSwagger(document map[string]any) (text []byte, err error) {
	defer func() {
		if recover() != nil { // the converter assumes a valid document
			err = errors.New("an operation, parameter or schema is empty or malformed")
		}
	}()
	if text, err = json.Marshal(document); err != nil {
		return nil, err
	}
	var swagger openapi2.T
	if err := json.Unmarshal(text, &swagger); err != nil {
		return nil, err
	}
	converted, err := openapi2conv.ToV3(&swagger)
	if err != nil {
		return nil, err
	}
	return json.Marshal(converted)
}

// withDefaults states what the converter would reject or assume differently: versions without quotes, and
// omitted media types and list formats. It prefers HTTPS.
func withDefaults(root node) map[string]any {
	document, _ := root.value.(map[string]any)
	document["swagger"], document["info"] = "2.0", map[string]any{"title": root.get("info").get("title").text()}
	if schemes, _ := document["schemes"].([]any); slices.Contains(schemes, "https") {
		document["schemes"] = []any{"https"}
	}
	addParameterDefaults(document["parameters"], false)
	addParameterDefaults(document["paths"], root.has("consumes"))
	if !root.has("consumes") {
		document["consumes"] = []any{"application/json"}
	}
	return document
}

func addParameterDefaults(value any, hasConsumes bool) {
	items, _ := value.([]any)
	for _, item := range items {
		addParameterDefaults(item, hasConsumes)
	}
	fields, _ := value.(map[string]any)
	for _, field := range fields {
		addParameterDefaults(field, hasConsumes)
	}
	if fields["in"] == "query" && fields["type"] == "array" && fields["collectionFormat"] == nil {
		fields["collectionFormat"] = "csv"
	}
	parameters, _ := fields["parameters"].([]any)
	has := func(key, text string) bool {
		return slices.ContainsFunc(parameters, func(p any) bool { return node{value: p}.get(key).text() == text })
	}
	switch {
	case hasConsumes || fields["consumes"] != nil:
	case has("type", "file"):
		fields["consumes"] = []any{"multipart/form-data"}
	case has("in", "formData"):
		fields["consumes"] = []any{"application/x-www-form-urlencoded"}
	}
}
