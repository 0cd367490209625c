package odb

import (
	"slices"
	"strings"
)

// zatoKeys maps each key of [ChannelSpec.Zato] to its valid values; nil allows any text.
var zatoKeys = map[string][]string{
	"input":        {"item", "event", "message", "attachments", "text", "hl7"},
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
}
