package odb

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// zatoKeys maps each key of [ChannelSpec.Zato] to its valid values; nil allows any text.
var zatoKeys = map[string][]string{
	"input":        {"item", "event", "message", "attachments", "text", "hl7", "hl7apy"},
	"routes":       nil,
	"name":         nil,
	"connection":   nil,
	"directory":    nil,
	"encoding":     nil,
	"parser":       {"json", "csv", "lxml.etree", "lxml.objectify"},
	"content_type": {"ignore"},
	"push":         {"v3", "v3-list"},
	"method":       {"GET", "POST", "PUT", "PATCH", "DELETE"},
}

func (s *ChannelSpec) validateZato(f *Faults) {
	for _, key := range sortedKeys(s.Zato) {
		switch values, known := zatoKeys[key]; {
		case !known:
			f.Add("/zato/"+escapePointer(key), "is unknown; the keys are %s", strings.Join(sortedKeys(zatoKeys), ", "))
		case values != nil && !slices.Contains(values, s.Zato[key]):
			f.Add("/zato/"+key, "must be one of %s", strings.Join(values, ", "))
		}
	}
	if len(s.Zato) > 0 && s.Transport == TransportHTTP {
		f.Add("/zato", "does not apply to HTTP channels")
	}
	needsHL7 := strings.HasPrefix(s.Zato["input"], "hl7") || s.Zato["routes"] != ""
	if needsHL7 && (s.Transport != "tcp" || s.Body != "hl7") {
		f.Add("/zato", "routes and the inputs hl7 and hl7apy require transport=tcp and body=hl7")
	}
	for route := range strings.FieldsSeq(s.Zato["routes"]) {
		if !isZatoRoute(route) {
			f.Add("/zato/routes", "%.100q must have the form service=NAME&input=hl7&MSH-9.1=ADT; input and the MSH fields are optional", route)
		}
	}
}

var mshPath = regexp.MustCompile(`^MSH-([3-9]|[12]\d)(\.[1-9])?$`)

// isZatoRoute reports whether a URL query names a service, and otherwise only an input form and MSH fields.
func isZatoRoute(route string) bool {
	query, err := url.ParseQuery(route)
	for key := range query {
		if key != "service" && key != "input" && !mshPath.MatchString(key) {
			return false
		}
	}
	return err == nil && query.Get("service") != "" && slices.Contains([]string{"", "hl7", "hl7apy", "text"}, query.Get("input"))
}
