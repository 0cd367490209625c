package channel

import (
	"net/http"
	"net/url"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/library"
)

// query is the decoded query of a request, its names in the order of their first
// appearance.
type query struct {
	names  []string
	values map[string][]string
}

// maxQuery bounds the number of pairs in a query.
const maxQuery = 1000

// readQuery decodes the query and shows it to the service; nil when there is none.
func (x *exchange) readQuery() (*query, *problem.Doc) {
	raw := x.r.URL.RawQuery
	if raw == "" {
		return nil, nil
	}
	q, detail := parseQuery(raw)
	if detail != "" {
		return nil, &problem.Doc{Status: http.StatusBadRequest, Code: codeQuery, Detail: detail}
	}
	x.info.Query = q.values
	return q, nil
}

// parseQuery reads name=value pairs. It says what is wrong instead of leaving out
// what it cannot read.
func parseQuery(raw string) (q *query, fault string) {
	q = &query{values: map[string][]string{}}
	n := 0
	for pair := range strings.SplitSeq(raw, "&") {
		if pair == "" {
			continue
		}
		if n++; n > maxQuery {
			return nil, "the query has too many parameters"
		}
		rawName, rawValue, _ := strings.Cut(pair, "=")
		name, err1 := url.QueryUnescape(rawName)
		value, err2 := url.QueryUnescape(rawValue)
		if err1 != nil || err2 != nil || !utf8.ValidString(name) || !utf8.ValidString(value) {
			return nil, "the query contains an invalid escape sequence or invalid UTF-8"
		}
		if before, seen := q.values[name]; seen {
			q.values[name] = append(before, value)
			continue
		}
		q.names = append(q.names, name)
		q.values[name] = []string{value}
	}
	return q, ""
}

// merges reports whether parameters become fields of the input.
func (x *exchange) merges() bool { return x.e.merges }

// merge puts the query and path parameters into the object.
func (x *exchange) merge(o *library.Object, q *query) {
	if q == nil && len(x.e.params) == 0 {
		return
	}
	p := payload.Params{PathNames: x.e.paramNames, Path: x.info.Params}
	if q != nil {
		p.QueryNames, p.Query = q.names, q.values
	}
	p.Merge(o, x.shape())
}
