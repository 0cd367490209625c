// Package openapi describes HTTP channels as an OpenAPI 3.1 document.
//
// The document is derived from the channels' settings, their security definitions and the schemas
// of their services. It contains no credentials, and no names of users or security definitions.
// The admin API has its own document, which package admin generates.
package openapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Options select what a document contains.
type Options struct {
	Channels []string // names; empty means all enabled HTTP channels
	Server   string   // base URL of the traffic port; empty omits it
	Title    string
}

// object is a JSON object in the generated document.
type object = map[string]any

// route is one HTTP method of a channel, which becomes one OpenAPI operation.
type route struct {
	odb.Named[*odb.ChannelSpec]
	pattern odb.Pattern
	method  string
	id      string // the operation ID
}

// generator holds the state for building one OpenAPI document.
type generator struct {
	snap     *odb.Snapshot
	services map[string]service.Spec
	schemas  components
	schemes  object // security schemes by name
	warnings []string
}

// Generate returns the OpenAPI document as indented JSON. The output is deterministic. Anything
// that OpenAPI cannot describe is listed in the document's x-signalbox-warnings field. Errors are
// [*odb.Error].
func Generate(snap *odb.Snapshot, services []service.Info, o Options) ([]byte, error) {
	if err := o.check(snap); err != nil {
		return nil, err
	}
	g := &generator{snap: snap, services: map[string]service.Spec{}, schemas: newComponents(), schemes: object{}}
	for _, info := range services {
		g.services[info.Name] = info.Spec
	}
	doc := object{
		"openapi":    "3.1.0",
		"info":       object{"title": cmp.Or(o.Title, "Signalbox channels"), "version": strconv.FormatInt(snap.Revision(), 10)},
		"paths":      g.paths(o.Channels),
		"components": object{"schemas": g.schemas.byName, "securitySchemes": g.schemes, "responses": problemResponses()},
	}
	if o.Server != "" {
		doc["servers"] = []object{{"url": strings.TrimRight(o.Server, "/")}}
	}
	if len(g.warnings) > 0 {
		doc["x-signalbox-warnings"] = slices.Compact(g.warnings)
	}
	text, err := json.MarshalIndent(doc, "", "  ")
	return append(text, '\n'), err
}

// isBaseURL reports whether text is an http or https URL without credentials, a query, a fragment
// or template braces.
func isBaseURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.User != nil || strings.ContainsAny(text, "?#{}") {
		return false
	}
	return u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
}

// check returns an error if the server URL is invalid or a selected channel is not an enabled HTTP
// channel in snap.
func (o Options) check(snap *odb.Snapshot) error {
	if o.Server != "" && !isBaseURL(o.Server) {
		return odb.Errorf(odb.Invalid, "describe", "channels", "the server must be an http or https URL without credentials or a query, such as https://api.acme.example")
	}
	for _, name := range o.Channels {
		switch spec, ok := odb.Find[*odb.ChannelSpec](snap, "channel", name); {
		case !ok:
			return odb.Errorf(odb.NotFound, "describe", "channel/"+name, "the channel does not exist; signalbox list channel shows all channels")
		case spec.Transport != odb.TransportHTTP:
			return odb.Errorf(odb.Invalid, "describe", "channel/"+name, "its transport is %s; OpenAPI describes only HTTP channels", spec.Transport)
		case spec.Body == odb.BodyMCP:
			return odb.Errorf(odb.Invalid, "describe", "channel/"+name, "it has body=mcp; clients read its tools with tools/list")
		case !spec.Enabled:
			return odb.Errorf(odb.Invalid, "describe", "channel/"+name, "the channel is disabled")
		}
	}
	return nil
}

// routes returns the routes of all enabled HTTP channels in order of precedence: paths without a
// final {name...} wildcard come first, and then a specific method comes before ANY. Operation IDs
// do not depend on which channels are selected.
func (g *generator) routes() (all []route) {
	ids := map[string]bool{}
	for _, d := range odb.Each[*odb.ChannelSpec](g.snap) {
		pattern, err := odb.ParsePattern(d.S.Path)
		if !d.S.Enabled || d.S.Transport != odb.TransportHTTP || d.S.Body == odb.BodyMCP || err != nil {
			continue
		}
		if d.S.Method != "ANY" {
			all = append(all, route{d, pattern, d.S.Method, uniqueID(ids, d.Name)})
			continue
		}
		for _, method := range []string{"GET", "POST", "PUT", "PATCH", "DELETE"} {
			all = append(all, route{d, pattern, method, uniqueID(ids, d.Name+"."+strings.ToLower(method))})
		}
	}
	slices.SortStableFunc(all, func(a, b route) int { return a.precedence() - b.precedence() })
	return all
}

// precedence returns the sort key of a route; the lowest value wins. A final {name...} wildcard
// adds 2, and the method ANY adds 1.
func (r route) precedence() (rank int) {
	if r.pattern.Segments[len(r.pattern.Segments)-1].Rest {
		rank = 2
	}
	if r.S.Method == "ANY" {
		rank++
	}
	return rank
}

// invalidNameChars matches the characters that are not allowed in component names and operation
// IDs.
var invalidNameChars = regexp.MustCompile(`[^A-Za-z0-9._-]+`)

// uniqueID derives an identifier from name and adds it to the set used. It replaces invalid characters, and
// appends a number if the set already contains the result.
func uniqueID(used map[string]bool, name string) string {
	name = invalidNameChars.ReplaceAllString(name, "_")
	id := name
	for n := 2; used[id]; n++ {
		id = name + "_" + strconv.Itoa(n)
	}
	used[id] = true
	return id
}

// pathTemplate formats p as an OpenAPI path template. If withParamNames is false, each parameter is
// written as {}.
func pathTemplate(p odb.Pattern, withParamNames bool) string {
	var b strings.Builder
	for _, s := range p.Segments {
		switch {
		case s.Param == "":
			b.WriteString("/" + url.PathEscape(s.Literal))
		case withParamNames:
			b.WriteString("/{" + s.Param + "}")
		default:
			b.WriteString("/{}")
		}
	}
	return b.String()
}

// paths returns the OpenAPI Paths Object for the selected channels, or for all channels if selected
// is empty.
func (g *generator) paths(selected []string) map[string]object {
	paths, owners := map[string]object{}, map[string]route{}
	patterns := map[string]odb.Pattern{} // OpenAPI allows one spelling for paths that differ only in parameter names
	for _, r := range g.routes() {
		shape := pathTemplate(r.pattern, false)
		owner, taken := owners[r.method+shape]
		if !taken {
			owners[r.method+shape] = r
		}
		switch {
		case len(selected) > 0 && !slices.Contains(selected, r.Name):
			continue
		case taken && owner.precedence()/2 != r.precedence()/2:
			g.warn("channel %s: %s is omitted, because OpenAPI cannot distinguish %s from %s", r.Name, r.method, r.S.Path, owner.S.Path)
			continue
		case taken:
			continue
		}
		if _, ok := patterns[shape]; !ok {
			patterns[shape], paths[pathTemplate(r.pattern, true)] = r.pattern, object{}
		}
		paths[pathTemplate(patterns[shape], true)][strings.ToLower(r.method)] = g.operation(r, patterns[shape])
	}
	return paths
}

// warn adds a message to the document's x-signalbox-warnings.
func (g *generator) warn(format string, args ...any) {
	g.warnings = append(g.warnings, fmt.Sprintf(format, args...))
}

// operation returns the OpenAPI Operation Object for r. path is the pattern under which the
// operation is listed; its parameter names can differ from those in r's own pattern.
func (g *generator) operation(r route, path odb.Pattern) object {
	op := object{"operationId": r.id, "security": g.security(r.S)}
	spec, running := g.services[r.S.Service]
	if !running {
		g.warn("channel %s: the service %s is not running on this node, so its schemas are omitted", r.Name, r.S.Service)
	}
	if r.S.Body == odb.BodySOAP {
		spec = service.Spec{Doc: "SOAP 1.1 and 1.2 endpoint."}
	}
	if spec.Doc != "" {
		op["summary"] = spec.Doc
	}
	if r.S.Description != "" {
		op["description"] = r.S.Description
	}
	if needsUsernameToken(r.S) {
		op["description"] = strings.TrimSpace(r.S.Description + "\n\nRequires a WS-Security UsernameToken in the SOAP header.")
		g.warn("channel %s: OpenAPI has no security scheme for its UsernameToken, so only the description mentions it", r.Name)
	}
	if limit := r.S.RateLimit; limit.Requests > 0 {
		op["x-rate-limit"] = object{"requests": limit.Requests, "per": limit.Per.String(), "burst": cmp.Or(limit.Burst, limit.Requests), "by": limit.By}
	}
	if spec.API != nil && !r.S.Async {
		g.addRequest(op, r, path, g.schemas.add(r.S.Service, roleInput, spec.API.Body))
		g.describeAPI(op, r, spec.API)
		return op
	}
	g.addRequest(op, r, path, g.schemas.add(r.S.Service, roleInput, spec.Input))
	var out object
	if !r.S.Async {
		out = g.schemas.add(r.S.Service, roleOutput, spec.Output)
	}
	op["responses"] = g.responses(r.S, out, op["requestBody"] != nil)
	return op
}
