package openapi

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"signalbox.internal/odb"
)

// typeSchema returns a schema with the given JSON type and description.
func typeSchema(jsonTypeName, description string) object {
	return object{"type": jsonTypeName, "description": description}
}

// problemSchema returns the schema of an RFC 9457 error response.
func problemSchema() object {
	fault := object{"type": "object", "required": []any{"pointer", "message"}, "properties": object{
		"pointer": typeSchema("string", "JSON pointer to the invalid value."),
		"message": typeSchema("string", "Why the value is invalid."),
	}}
	return object{"type": "object", "description": "An error, in the format of RFC 9457.", "required": []any{"title", "status", "code"}, "properties": object{
		"title":   typeSchema("string", "The HTTP status as text."),
		"status":  typeSchema("integer", "The HTTP status."),
		"detail":  typeSchema("string", "What went wrong."),
		"code":    typeSchema("string", "A stable error code."),
		"cid":     typeSchema("string", "The correlation ID of the request."),
		"errors":  object{"type": "array", "description": "The validation errors.", "items": fault},
		"details": object{"description": "Additional data from the service."},
	}}
}

// problemResponses returns the shared error responses by name.
func problemResponses() object {
	all := object{}
	for name, description := range map[string]string{
		"BadRequest":           "The request is malformed or its input is invalid.",
		"Unauthorized":         "The credentials are missing, invalid or expired.",
		"Forbidden":            "The credentials or the client's address do not grant access.",
		"TooLarge":             "The request body is too large.",
		"UnsupportedMediaType": "The Content-Type or Content-Encoding is not accepted.",
		"RateLimited":          "The rate limit is exceeded.",
		"ClientError":          "The service or the channel rejected the request.",
		"ServerError":          "The service failed, timed out or is unavailable.",
	} {
		headers := object{}
		if name == "RateLimited" || name == "ServerError" {
			headers["Retry-After"] = object{"description": "Seconds to wait before retrying.", "required": name == "RateLimited", "schema": object{"type": "integer"}}
		}
		all[name] = object{"description": description, "headers": headers, "content": problemContent()}
	}
	return all
}

// responses returns the OpenAPI Responses Object of a channel. output is a reference to the service's
// output schema and may be nil.
func (g *generator) responses(s *odb.ChannelSpec, output object, hasRequestBody bool) object {
	status, description := s.Status, "The service succeeded."
	if s.Body == odb.BodySOAP {
		return object{
			strconv.Itoa(status): object{"description": "The response of the operation.", "content": soapContent()},
			"202":                object{"description": "A one-way operation succeeded."},
			"default":            object{"description": "A SOAP fault.", "content": soapContent()},
		}
	}
	if s.Async {
		status, description = http.StatusAccepted, "The request is stored and will be processed later."
		output = object{"type": "object", "required": []any{"id"}, "properties": object{
			"id":        typeSchema("string", "The ID of the stored message."),
			"duplicate": typeSchema("boolean", "A request with the same Idempotency-Key was already stored."),
		}}
	}
	success := object{"description": description, "headers": object{
		"X-Correlation-ID": object{"description": "Identifies the request in logs and traces.", "schema": object{"type": "string"}},
	}}
	if status != http.StatusNoContent {
		success["content"] = g.responseContent(s, output)
	}
	all := object{strconv.Itoa(status): success}
	add := func(applies bool, status, name string) {
		if applies {
			all[status] = object{"$ref": "#/components/responses/" + name}
		}
	}
	add(true, "400", "BadRequest")
	add(len(s.Security) > 0, "401", "Unauthorized")
	add(len(s.Security)+len(s.AllowIPs) > 0, "403", "Forbidden")
	add(hasRequestBody, "413", "TooLarge")
	add(hasRequestBody, "415", "UnsupportedMediaType")
	add(s.RateLimit.Requests > 0, "429", "RateLimited")
	add(true, "4XX", "ClientError")
	add(true, "5XX", "ServerError")
	return all
}

// responseContent returns the media types of a channel's successful response, with their schemas.
func (g *generator) responseContent(s *odb.ChannelSpec, output object) object {
	if isBlob(g.schemas.resolve(output)) {
		return object{anyType: mediaTypeObject(binarySchema())}
	}
	var asXML object
	if isObject(g.schemas.resolve(output)) && s.XML.Root != "" {
		asXML = object{"allOf": []any{output}, "xml": object{"name": s.XML.Root}}
	}
	fixed := ""
	for name, value := range s.Headers {
		if strings.EqualFold(name, "Content-Type") {
			fixed, _, _ = strings.Cut(strings.ToLower(value), ";")
			fixed = strings.TrimSpace(fixed)
		}
	}
	switch {
	case s.Answer == "xml":
		return object{cmp.Or(fixed, xmlType): mediaTypeObject(asXML)}
	case s.Answer == "json" || fixed != "":
		return object{cmp.Or(fixed, jsonType): mediaTypeObject(output)}
	case output == nil && !s.Async: // the service may respond with content of its own
		return object{jsonType: object{}, xmlType: object{}, anyType: object{}}
	}
	return object{jsonType: mediaTypeObject(output), xmlType: mediaTypeObject(asXML)}
}
