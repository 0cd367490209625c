package effect

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// methodOverride matches the lowercase names of the headers and parameters with which servers accept another method
// than that of the request. CGI and PHP do not distinguish the separators.
var methodOverride = regexp.MustCompile(`^\s*(x[-_.](http[-_.])?method([-_.]override)?|[_.$](http)?method)\s*(\[|$)`)

// SafeMethod reports whether an HTTP method only reads, unless it is overridden.
func SafeMethod(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == http.MethodOptions
}

// OverridesMethod reports whether the headers or the encoded query of a request can replace its method.
func OverridesMethod(header http.Header, query string) bool {
	return hasOverride(header) || formOverrides(query)
}

func isOverride(name string) bool {
	name = strings.ToLower(name)
	return strings.Contains(name, "method") && methodOverride.MatchString(name)
}

func hasOverride[V any](fields map[string]V) bool {
	for name := range fields {
		if isOverride(name) {
			return true
		}
	}
	return false
}

// formOverrides accepts semicolons as separators, as some servers do.
func formOverrides(form string) bool {
	for field := range strings.FieldsFuncSeq(form, func(r rune) bool { return r == '&' || r == ';' }) {
		name, _, _ := strings.Cut(field, "=")
		if decoded, err := url.QueryUnescape(name); err == nil {
			name = decoded
		}
		if isOverride(name) {
			return true
		}
	}
	return false
}

func objectOverrides(text []byte) bool {
	var members map[string]json.RawMessage
	return json.Unmarshal(text, &members) == nil && hasOverride(members)
}

// request has the arguments of http.request that decide its effect.
type request struct {
	Method, Path                  string
	Headers, Query                map[string]json.RawMessage
	Text                          *string
	JSON, Base64, Blob, Multipart json.RawMessage
	Secrets                       map[string]json.RawMessage // by place, such as /form/token
}

func requestReads(args []byte) bool {
	var r request
	if json.Unmarshal(args, &r) != nil || r.Base64 != nil || r.Blob != nil || r.Multipart != nil { // such a body can hide an override
		return false
	}
	isSafe := SafeMethod(r.Method) || r.Method == "" && !r.hasBody()
	return isSafe && !r.overridesMethod()
}

func (r request) hasBody() bool {
	inBody := func(place string) bool {
		return strings.HasPrefix(place, "/form/") || strings.HasPrefix(place, "/json/")
	}
	return r.JSON != nil || r.Text != nil || slices.ContainsFunc(slices.Collect(maps.Keys(r.Secrets)), inBody)
}

func (r request) overridesMethod() bool {
	for place := range r.Secrets {
		if slices.ContainsFunc(strings.Split(place, "/"), isOverride) {
			return true
		}
	}
	if r.Text != nil && (formOverrides(*r.Text) || objectOverrides([]byte(*r.Text))) {
		return true
	}
	_, query, _ := strings.Cut(r.Path, "?")
	return hasOverride(r.Headers) || hasOverride(r.Query) || formOverrides(query) || objectOverrides(r.JSON)
}
