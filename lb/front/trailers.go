package front

import (
	"net/http"
	"slices"
	"strings"
)

// declareResponseTrailers records the names in the response's Trailer header.
func (x *exchange) declareResponseTrailers(headerValues []string) {
	for _, list := range headerValues {
		x.hasTrailers = true
		for name := range strings.SplitSeq(list, ",") {
			name = http.CanonicalHeaderKey(strings.Trim(name, " \t"))
			if name != "" && !isForbiddenTrailer(name) {
				x.trailers = append(x.trailers, name)
			}
		}
	}
}

// writeTrailers writes the declared trailers and those that the handler marked with
// [http.TrailerPrefix].
func (x *exchange) writeTrailers() {
	var all []field
	for name, values := range x.header {
		if name, ok := strings.CutPrefix(name, http.TrailerPrefix); ok {
			all = append(all, field{name, values})
		}
	}
	for _, name := range x.trailers {
		all = append(all, field{name, x.header[name]})
	}
	slices.SortStableFunc(all, func(a, b field) int { return strings.Compare(a.name, b.name) })
	for _, f := range all {
		if !isForbiddenTrailer(f.name) {
			x.writeField(f)
		}
	}
}
