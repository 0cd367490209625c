package openapi

import (
	"net/http"
	"slices"
	"strconv"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/service"
)

// describeAPI adds the query parameters and the responses of a service that builds its own replies.
func (g *generator) describeAPI(operation object, r route, api *service.API) {
	parameters, _ := operation["parameters"].([]object)
	for _, name := range api.Query {
		isListed := func(p object) bool { return p["name"] == name && p["in"] == "query" }
		if !slices.ContainsFunc(parameters, isListed) {
			parameters = append(parameters, parameterObject(name, "query", false, object{"type": "string"}))
			operation["parameters"] = parameters
		}
	}
	responses := g.responses(r.S, nil, operation["requestBody"] != nil)
	delete(responses, strconv.Itoa(r.S.Status))
	responses["204"] = object{"description": "The record was skipped."}
	responses["422"] = object{"description": "The record was rejected.", "content": problemContent()}
	for _, reply := range api.Replies {
		status := strconv.Itoa(reply.Status)
		responses[status] = g.withReply(responses[status], r.S.Service, reply)
	}
	operation["responses"] = responses
}

func problemContent() object {
	return object{problem.ContentType: mediaTypeObject(object{"$ref": schemaPrefix + "Problem"})}
}

// withReply returns the Response Object for the status of a reply. earlier is what else can have that status, or nil.
func (g *generator) withReply(earlier any, serviceName string, reply service.APIReply) object {
	response, _ := earlier.(object)
	switch {
	case response == nil:
		response = object{"description": http.StatusText(reply.Status) + "."}
	case response["$ref"] != nil:
		response = object{"description": http.StatusText(reply.Status) + ".", "content": problemContent()}
	}
	for _, name := range reply.Headers {
		memberOf(response, "headers")[name] = object{"schema": object{"type": "string"}}
	}
	if reply.MediaType == "" {
		return response
	}
	body := memberOf(memberOf(response, "content"), reply.MediaType)
	schema := g.schemas.add(serviceName, "Reply."+reply.Name, reply.Schema)
	if other := body["schema"]; other != nil {
		schema = object{"anyOf": []any{other, schema}}
	}
	body["schema"] = schema
	return response
}

// memberOf returns a member that is an object, and creates it if needed.
func memberOf(parent object, name string) object {
	member, ok := parent[name].(object)
	if !ok {
		member = object{}
		parent[name] = member
	}
	return member
}
