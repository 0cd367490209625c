package effect

import (
	"cmp"
	"encoding/json"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// methodOverride matches the lowercase names of the headers and parameters with which servers accept another method
// than that of the request. CGI and PHP do not distinguish the separators.
var methodOverride = regexp.MustCompile(`^[\s\[\]]*(x[-_.](http[-_.])?method([-_.]override)?|[_.$](http)?method)\s*([\[\]\x00]|$)`)

// RequestReads reports whether no server can take an HTTP request for a write. query is encoded.
func RequestReads(method string, header http.Header, query string, body []byte) bool {
	return isSafe(method) && !OverridesMethod(header, query) && (len(body) == 0 || bodyReads(header, body))
}

func isSafe(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == http.MethodOptions
}

// bodyReads accepts only JSON and forms in plain UTF-8. Any other body can hide an override.
func bodyReads(header http.Header, body []byte) bool {
	media, params, err := mime.ParseMediaType(header.Get("Content-Type"))
	isUTF8 := strings.EqualFold(cmp.Or(params["charset"], "utf-8"), "utf-8")
	switch {
	case err != nil || !isUTF8 || header.Get("Content-Encoding") != "" || objectOverrides(body):
		return false
	case media == "application/x-www-form-urlencoded":
		return !formOverrides(string(body))
	}
	isJSON := media == "application/json" || strings.HasPrefix(media, "application/") && strings.HasSuffix(media, "+json")
	return isJSON && json.Valid(body)
}

// OverridesMethod reports whether the headers or the encoded query of a request can replace its method.
func OverridesMethod(header http.Header, query string) bool {
	return hasOverride(header) || formOverrides(query) || formOverrides(header.Get("Cookie"))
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
	ContentType                   string `json:"content_type"`
	Gzip                          bool
	JSON, Base64, Blob, Multipart json.RawMessage
	Secrets                       map[string]json.RawMessage // by place, such as /form/token
}

func requestReads(args []byte) bool {
	if method := gjson.GetBytes(args, "method").Str; method != "" && !isSafe(method) { // a write needs no decoding
		return false
	}
	var r request
	if json.Unmarshal(args, &r) != nil || r.hasOpaqueBody() {
		return false
	}
	if r.Method == "" && r.hasBody() || r.namesOverride() { // with a body, the default is POST
		return false
	}
	body := []byte(r.JSON)
	if r.Text != nil {
		body = []byte(*r.Text)
	}
	_, query, _ := strings.Cut(r.Path, "?")
	return RequestReads(cmp.Or(r.Method, http.MethodGet), r.header(), query, body)
}

func (r request) header() http.Header {
	header := http.Header{"Content-Type": {r.ContentType}}
	if r.JSON != nil && r.ContentType == "" {
		header.Set("Content-Type", "application/json")
	}
	for name, raw := range r.Headers {
		var value string
		_ = json.Unmarshal(raw, &value) // the value of a number or a boolean does not matter
		header.Set(name, value)
	}
	return header
}

// hasOpaqueBody reports whether the arguments do not show the bytes of the body, which can then hide an override.
func (r request) hasOpaqueBody() bool {
	return r.Base64 != nil || r.Blob != nil || r.Multipart != nil || r.Gzip
}

func (r request) hasBody() bool {
	inBody := func(place string) bool {
		return strings.HasPrefix(place, "/form/") || strings.HasPrefix(place, "/json/")
	}
	return r.JSON != nil || r.Text != nil || slices.ContainsFunc(slices.Collect(maps.Keys(r.Secrets)), inBody)
}

// namesOverride reports whether a query parameter or the place of a secret is an override.
func (r request) namesOverride() bool {
	for place := range r.Secrets {
		if slices.ContainsFunc(strings.Split(place, "/"), isOverride) {
			return true
		}
	}
	return hasOverride(r.Query)
}
