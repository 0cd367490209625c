package payload

import (
	"encoding/json"
	"fmt"
	"sync/atomic"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/shape"
	"signalbox.internal/odb"
)

// Rules are how the bodies of one channel are read. Any number of goroutines may use them.
type Rules struct {
	maxBody int64
	csv     odb.CSVRules
	xml     library.XMLOptions
	shape   atomic.Pointer[schemaShape]
}

// schemaShape is the shape of a service's input, and the schema that it was read from.
type schemaShape struct {
	schema json.RawMessage
	of     *shape.Shape
}

// RulesOf reads the rules of a channel and tries those of XML, so that some which
// contradict each other show now.
func RulesOf(s *odb.ChannelSpec) (*Rules, error) {
	if Accepted(s.Body) == nil && s.Body != Text && s.Body != Binary && s.Body != None {
		return nil, fmt.Errorf("body is %q, which this release does not support", s.Body)
	}
	r := &Rules{maxBody: int64(s.MaxBody), csv: s.CSV}
	most := max(10<<20, 2*int(s.MaxBody))
	r.xml = library.XMLOptions{Namespaces: Namespaces(s.XML), Strip: s.XML.Strip, Arrays: s.XML.Arrays, MaxBytes: most}
	if _, err := library.ParseXML([]byte("<x/>"), r.xml); err != nil {
		return nil, fmt.Errorf("invalid XML rules: %w", err)
	}
	return r, nil
}

// Namespaces returns the namespaces of the rules as the library takes them; nil for none.
func Namespaces(x odb.XMLRules) map[string]string {
	if len(x.Namespaces) == 0 {
		return nil
	}
	out := make(map[string]string, len(x.Namespaces))
	for prefix, uri := range x.Namespaces {
		if prefix == "_" {
			prefix = ""
		}
		out[prefix] = uri
	}
	return out
}

// Shape returns how a service's input schema wants its values, read anew when it is
// another schema than before; nil when there is none.
func (r *Rules) Shape(schema json.RawMessage) *shape.Shape {
	if len(schema) == 0 {
		return nil
	}
	cached := r.shape.Load()
	if cached == nil || &cached.schema[0] != &schema[0] || len(cached.schema) != len(schema) {
		cached = &schemaShape{schema: schema, of: shape.Of(schema)}
		r.shape.Store(cached)
	}
	return cached.of
}
