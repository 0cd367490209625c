package endpoint

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// checkQuery refuses query parameters that the route does not know.
func (c *Call) checkQuery() error {
	values, err := url.ParseQuery(c.URL.RawQuery)
	if err != nil {
		return Reject(http.StatusBadRequest, api.CodeBadRequest, "malformed query string")
	}
	var known, lists []string
	for _, p := range c.Route.Params(wire.InQuery) {
		known = append(known, p.Name)
		if p.SchemaType() == "array" {
			lists = append(lists, p.Name)
		}
	}
	for name, v := range values {
		if !slices.Contains(known, name) {
			return Reject(http.StatusBadRequest, api.CodeBadRequest, "unknown query parameter %.50q%s", name, Hint(name, known))
		}
		if len(v) > 1 && !slices.Contains(lists, name) {
			return Reject(http.StatusBadRequest, api.CodeBadRequest, "duplicate query parameter %s", name)
		}
	}
	return nil
}

// Hint suggests what was meant by a word that is not known.
func Hint(word string, known []string) string {
	if near := odb.Nearest(word, known); near != "" {
		return "; did you mean " + strconv.Quote(near) + "?"
	}
	if len(known) == 0 {
		return "; none are accepted here"
	}
	return "; expected one of " + strings.Join(known, ", ")
}

// queryInt reads a whole number of the query that is at least 0.
func (c *Call) queryInt(name string) (int64, error) {
	text := c.URL.Query().Get(name)
	if text == "" {
		return 0, nil
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 0 {
		return 0, Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter %s %.50q; expected a non-negative integer", name, text)
	}
	return n, nil
}

// queryBool reads true or false from the query; absent is false.
func (c *Call) queryBool(name string) (bool, error) {
	switch text := c.URL.Query().Get(name); text {
	case "", "false":
		return false, nil
	case "true":
		return true, nil
	default:
		return false, Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter %s %.50q; expected true or false", name, text)
	}
}

// queryLimit reads how long a page may be.
func (c *Call) queryLimit(name string) (wire.Limit, error) {
	n, err := c.queryInt(name)
	switch {
	case err != nil:
		return 0, err
	case n == 0:
		return 100, nil
	case n > 1000:
		return 0, Reject(http.StatusBadRequest, api.CodeBadRequest, "limit %d exceeds the maximum of 1000", n)
	}
	return wire.Limit(n), nil
}
