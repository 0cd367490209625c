package admin

import (
	"fmt"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// object is a piece of the OpenAPI document.
type object = map[string]any

var pathParam = regexp.MustCompile(`\{([a-z]+)\}`)

// document writes the OpenAPI 3.1 description of the routes.
func document(routes []endpoint.Route) ([]byte, error) {
	schemas, err := newSchemas(routes)
	if err != nil {
		return nil, err
	}
	paths := map[string]object{}
	for _, rt := range routes {
		if paths[fullPath(rt)] == nil {
			paths[fullPath(rt)] = object{}
		}
		paths[fullPath(rt)][strings.ToLower(rt.Method)] = operation(rt, schemas)
	}
	return endpoint.Marshal(object{
		"openapi": "3.1.0",
		"info": object{
			"title": "Signalbox admin API", "version": strings.TrimPrefix(api.Prefix, "/api/"),
			"description": "Errors are returned as application/problem+json with a stable code and the correlation ID. " +
				"Each role includes the ones before it: viewer, support, operator, developer, admin. " +
				"To record the reason for a change, set the reason field or send it percent-encoded in the X-Change-Reason header. " +
				"A write with the header X-Request-Key runs once on a node, and GET /responses/{key} repeats its response for two minutes. " +
				"With X-Finish-Request: true, it continues after its caller has disconnected.",
		},
		"jsonSchemaDialect": "https://json-schema.org/draft/2020-12/schema",
		"paths":             paths,
		"components": object{
			"schemas": schemas.components,
			"securitySchemes": object{
				"token":   object{"type": "http", "scheme": "bearer", "description": "an account's bearer token"},
				"session": object{"type": "apiKey", "in": "cookie", "name": access.SessionCookie, "description": "a browser session; writes must also send X-CSRF-Token"},
			},
		},
	})
}

func operation(rt endpoint.Route, schemas *schemas) object {
	op := object{
		"operationId": rt.ID, "summary": rt.Summary, "tags": []string{tag(rt.Path)},
		"parameters": parameters(rt), "responses": responses(rt, schemas),
	}
	if rt.Role == "" {
		op["security"] = []any{}
	} else {
		op["security"] = []any{object{"token": []string{}}, object{"session": []string{}}}
		op["x-role"] = rt.Role
		op["description"] = "Requires the role " + string(rt.Role) + "."
	}
	for _, body := range rt.Params(wire.InBody) {
		content := object{body.Name: object{}}
		if body.Name != wire.BinaryBody {
			content = object{"application/json": object{"schema": schemas.ref(body.Type)}}
		}
		op["requestBody"] = object{"required": body.Name != wire.AnyJSON, "content": content}
	}
	return op
}

// tag groups routes by their first word.
func tag(path string) string {
	word, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return strings.TrimSuffix(word, ".json")
}

func parameters(rt endpoint.Route) []object {
	list := []object{}
	for _, m := range pathParam.FindAllStringSubmatch(rt.Path, -1) {
		schema := object{"type": "string"}
		if m[1] == "kind" {
			schema["enum"] = odb.KindNames()
		}
		list = append(list, object{"name": m[1], "in": "path", "required": true, "schema": schema})
	}
	for _, p := range slices.Concat(rt.Params(wire.InQuery), rt.Params(wire.InHeader)) {
		schema := object{"type": p.SchemaType()}
		if p.SchemaType() == "array" {
			schema["items"] = object{"type": "string"}
		}
		list = append(list, object{"name": p.Name, "in": p.Place, "required": p.Required, "description": p.Help, "schema": schema})
	}
	return list
}

func responses(rt endpoint.Route, schemas *schemas) object {
	good := object{"description": http.StatusText(rt.Status), "headers": object{
		"X-Correlation-ID": object{"description": "also recorded in the node's log", "schema": object{"type": "string"}},
	}}
	switch {
	case rt.Media != "":
		good["content"] = object{rt.Media: object{"schema": object{}}}
	case rt.Out != nil:
		good["content"] = object{"application/json": object{"schema": schemas.ref(rt.Out)}}
	}
	out := object{strconv.Itoa(rt.Status): good}
	for _, status := range refusals(rt) {
		out[strconv.Itoa(status)] = problemResponse(status, schemas)
	}
	if rt.ID == "putDefinition" {
		out["201"] = good
	}
	if rt.ID == "health" {
		out["503"] = object{"description": "not ready", "content": good["content"]}
	}
	out["default"] = object{"description": "any other error", "content": object{problem.ContentType: object{"schema": schemas.ref(reflect.TypeFor[api.Problem]())}}}
	return out
}

// refusals are the statuses by which a route refuses, beyond the general ones.
func refusals(rt endpoint.Route) []int {
	var list []int
	if rt.Role != "" {
		list = append(list, http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests)
	}
	for _, body := range rt.Params(wire.InBody) {
		if body.Name != wire.BinaryBody {
			list = append(list, http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnsupportedMediaType)
		}
		if body.Name == wire.JSONBody {
			list = append(list, http.StatusUnprocessableEntity)
		}
	}
	if pathParam.MatchString(rt.Path) {
		list = append(list, http.StatusNotFound)
	}
	if rt.Method != http.MethodGet && rt.Role.Level() >= odb.Developer.Level() && rt.ID != "plan" {
		list = append(list, http.StatusConflict)
	}
	if slices.ContainsFunc(rt.Params(wire.InHeader), func(p wire.Field) bool { return p.Name == "If-Match" }) {
		list = append(list, http.StatusPreconditionRequired)
	}
	return list
}

func problemResponse(status int, schemas *schemas) object {
	return object{
		"description": fmt.Sprintf("%s, as a problem document", problem.StatusText(status)),
		"content":     object{problem.ContentType: object{"schema": schemas.ref(reflect.TypeFor[api.Problem]())}},
	}
}

func (a *API) serveDocument(*endpoint.Call, wire.None) (wire.Raw, error) {
	doc, err := a.openapi()
	return wire.Raw{ContentType: "application/json", Body: doc}, err
}
