package openapi

import (
	"maps"
	"net/http"
	"slices"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/odb"
)

const (
	jsonType      = "application/json"
	xmlType       = "application/xml"
	multipartType = "multipart/form-data"
	anyType       = "*/*"
)

// addRequest adds the parameters and the request body of r to operation. path supplies the names of the
// path parameters. input is a reference to the service's input schema and may be nil.
func (g *generator) addRequest(operation object, r route, path odb.Pattern, input object) {
	rest := g.schemas.resolve(input) // the part of the input that parameters do not provide
	merges := payload.MergesParams(g.snap, r.S) && payload.FormatOf(r.S.Body).Object && (isObject(rest) || rest["type"] == nil)
	var parameters []object
	take := func(name string) (schema any) {
		if schema = propertiesOf(rest)[name]; !merges || schema == nil {
			return object{"type": "string"}
		}
		properties := maps.Clone(propertiesOf(rest))
		delete(properties, name)
		rest = maps.Clone(rest)
		rest["properties"], input = properties, rest
		removeFromRequired(rest, name)
		return schema
	}
	for i, s := range r.pattern.Segments {
		if s.Param == "" {
			continue
		}
		p := parameterObject(path.Segments[i].Param, "path", true, take(s.Param))
		if s.Rest {
			p["description"], p["x-wildcard"] = "The rest of the path. It can contain slashes, which may be percent-encoded.", true
		}
		parameters = append(parameters, p)
	}
	bodiless := r.method == http.MethodGet || r.method == http.MethodDelete || r.method == http.MethodOptions || r.S.Body == payload.None
	for _, name := range slices.Sorted(maps.Keys(propertiesOf(rest))) {
		if merges && bodiless && !g.schemas.contains(propertiesOf(rest)[name], isObject) {
			required := slices.Contains(requiredOf(rest), any(name))
			parameters = append(parameters, parameterObject(name, "query", required, take(name)))
		}
	}
	if r.S.Async {
		key := object{"type": "string", "description": "A repeated request with the same key is stored only once. One with another body or query is rejected with 422."}
		parameters = append(parameters, parameterObject("Idempotency-Key", "header", false, key))
	}
	if parameters != nil {
		operation["parameters"] = parameters
	}
	// Without a body, the input is the object of the merged parameters, or else null.
	required := r.S.Body == odb.BodySOAP || len(requiredOf(rest)) > 0 || !merges && rest["type"] != nil && !hasType(rest, "null")
	if r.S.Body != payload.None && (required || !bodiless) {
		operation["requestBody"] = object{"required": required, "content": g.requestContent(r.S, input), "description": "At most " + r.S.MaxBody.String() + "."}
	}
}

// parameterObject returns an OpenAPI Parameter Object. in is the parameter's location: path, query
// or header.
func parameterObject(name, in string, required bool, schema any) object {
	p := object{"name": name, "in": in, "required": required, "schema": schema}
	if o, _ := schema.(object); o["description"] != nil {
		p["description"] = o["description"]
	}
	return p
}

// mediaTypeObject returns an OpenAPI Media Type Object for schema, which may be nil.
func mediaTypeObject(schema object) object {
	if schema == nil {
		return object{}
	}
	return object{"schema": schema}
}

// binarySchema returns the schema of raw binary content.
func binarySchema() object {
	return object{"type": "string", "format": "binary", "contentMediaType": "application/octet-stream"}
}

// requestContent returns the media types that a channel accepts as a request body, with their schemas.
// With body=auto, it includes only the media types that can express the input schema.
func (g *generator) requestContent(s *odb.ChannelSpec, input object) object {
	schema, content := g.schemas.resolve(input), object{}
	flat, needsFile := isObject(schema) || input == nil, false
	for name, property := range propertiesOf(schema) {
		required, file := slices.Contains(requiredOf(schema), any(name)), g.schemas.contains(property, isBlob)
		needsFile = needsFile || file && required
		flat = flat && (file || !g.schemas.contains(property, isObject))
	}
	if s.Multipart {
		content[multipartType] = mediaTypeObject(g.withFileParts(input))
		if needsFile {
			return content
		}
	}
	for _, f := range payload.Candidates(s.Body) {
		body, fits := input, true
		switch f.Schema {
		case payload.SchemaAny:
			maps.Copy(content, schemalessContent(f))
			continue
		case payload.SchemaInput:
		case payload.SchemaFields:
			fits = flat
		case payload.SchemaXML:
			body = g.xmlRoot(input)
			fits = body != nil
		case payload.SchemaText:
			body, fits = object{"type": "string"}, hasType(schema, "array")
		case payload.SchemaBinary:
			body, fits = binarySchema(), hasType(schema, "array")
		}
		if fits || input == nil || s.Body != payload.Auto {
			content[f.Types[0]] = mediaTypeObject(body)
		}
	}
	return content
}

// schemalessContent returns the OpenAPI content map for a payload format that has no schema.
func schemalessContent(f *payload.Format) object {
	if f.Types == nil {
		return object{"application/octet-stream": mediaTypeObject(binarySchema()), anyType: object{}}
	}
	content := object{}
	for _, name := range f.Types {
		content[name] = object{}
	}
	return content
}

// withFileParts returns a copy of the input schema in which blob properties are binary file parts,
// for multipart requests.
func (g *generator) withFileParts(input object) object {
	schema := maps.Clone(g.schemas.resolve(input))
	properties := maps.Clone(propertiesOf(schema))
	if properties == nil {
		return input
	}
	for name, property := range properties {
		switch {
		case !g.schemas.contains(property, isBlob):
		case hasType(g.schemas.resolve(property), "array"):
			properties[name] = object{"type": "array", "items": binarySchema()}
		default:
			properties[name] = binarySchema()
		}
	}
	schema["properties"] = properties
	return schema
}

// xmlRoot returns the schema of an XML request's root element. An XML document is decoded to an
// object whose only property is the root element, so xmlRoot returns nil if the input schema has
// another shape.
func (g *generator) xmlRoot(input object) object {
	properties := propertiesOf(g.schemas.resolve(input))
	for name, property := range properties {
		if len(properties) == 1 && isObject(g.schemas.resolve(property)) {
			return object{"allOf": []any{property}, "xml": object{"name": name}}
		}
	}
	return nil
}

// soapContent returns the OpenAPI content map of a SOAP message.
func soapContent() object { return schemalessContent(payload.FormatOf(payload.SOAP)) }
