package openapi

import (
	"slices"
	"strings"
)

// groupOf maps the location of a parameter to the argument that holds it.
var groupOf = map[string]string{"path": "path", "query": "query", "header": "headers"}

// addParameters adds the arguments path, query and headers. It returns false if a parameter has
// an unsupported style.
func (g *generator) addParameters(op *operation, item, n node) bool {
	for _, match := range placeholderPattern.FindAllStringSubmatch(op.path, -1) {
		if !slices.Contains(op.pathParams, match[1]) {
			op.pathParams = append(op.pathParams, match[1])
		}
	}
	groups, seen := map[string][]field{}, map[string]bool{}
	add := func(in string, f field, schema node) {
		seen[in+"."+f.name], groups[in] = true, append(groups[in], f)
		op.inputs = append(op.inputs, input{path: []any{groupOf[in], f.name}, schema: schema, required: f.required})
	}
	for _, list := range []node{n.get("parameters"), item.get("parameters")} { // the operation overrides its path
		for _, i := range g.keys(list) {
			at, ok := g.resolve(list.get(i))
			in, name := at.get("in").text(), at.get("name").text()
			g.work += len(in) + len(name)
			if !ok || g.exhausted() || seen[in+"."+name] || !g.isSent(op, at, in, name) {
				continue
			}
			schema, style := g.serialization(at)
			if style == "label" || style == "matrix" {
				g.warn(n, "skipped, because the parameter style %s is not supported", style)
				return false
			}
			op.addStyle(in+"."+name, style)
			required, _ := g.flag(at, "required")
			add(in, field{name: name, typ: g.typeOf(schema, scope{}), comment: describe(at), required: required || in == "path"}, schema)
		}
	}
	for _, name := range op.pathParams {
		if !seen["path."+name] {
			g.warn(n, "the path parameter %.40q is not declared; it is assumed to be a string", name)
			add("path", field{name: name, typ: "string", required: true}, node{})
		}
	}
	for _, in := range []string{"path", "query", "header"} {
		if fields := groups[in]; len(fields) > 0 {
			op.args = append(op.args, field{name: groupOf[in], typ: objectType(fields), required: anyRequired(fields)})
		}
	}
	return true
}

func anyRequired(fields []field) bool {
	return slices.ContainsFunc(fields, func(f field) bool { return f.required })
}

// isSent reports whether a parameter becomes an argument.
func (g *generator) isSent(op *operation, at node, in, name string) bool {
	switch {
	case name == "":
		g.warn(at, "the parameter is omitted, because it has no name")
	case in == "query", in == "path" && slices.Contains(op.pathParams, name):
		return true
	case in == "header": // OpenAPI says to ignore these three
		return !slices.Contains([]string{"accept", "content-type", "authorization"}, strings.ToLower(name))
	case in == "cookie":
		g.warn(at, "the cookie %.40q is omitted; send it in a Cookie header of the connection or the call", name)
	default:
		g.warn(at, "the parameter %.40q is omitted, because it is not in the path, the query or a header", name)
	}
	return false
}

// serialization returns the schema of a parameter, and its style as runtime.ts names it.
// The default style of its location is empty.
func (g *generator) serialization(at node) (schema node, style string) {
	if mediaType, media := g.pickMedia(at.get("content")); isJSON(mediaType) {
		return media.get("schema"), "json"
	}
	schema, style = at.get("schema"), at.get("style").text()
	switch explode, _ := g.flag(at, "explode"); {
	case style == "label", style == "matrix":
		return schema, style
	case at.get("in").text() == "query":
		return schema, g.queryStyle(at)
	case explode:
		return schema, "explode"
	}
	return schema, ""
}

// queryStyle also applies to the fields of a form.
func (g *generator) queryStyle(at node) string {
	explode, set := g.flag(at, "explode")
	switch style := at.get("style").text(); {
	case style == "deepObject":
		return "deep"
	case style == "spaceDelimited" && !explode:
		return " "
	case style == "pipeDelimited" && !explode:
		return "|"
	case set && !explode:
		return ","
	}
	return ""
}

func (op *operation) addStyle(key, style string) {
	if style != "" {
		op.styles = append(op.styles, literal(key)+": "+literal(style))
	}
}
