package endpoint

import (
	"cmp"
	"net/http"
	"reflect"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb/timetable"
)

// ParseTime parses a time of a request. Without an offset it is in UTC.
func (c *Call) ParseTime(text string) (time.Time, error) {
	t, err := timetable.ParseTime(text, time.UTC, c.Env.Now(), cmp.Or(c.Route.Times, timetable.Past))
	return t.At, err
}

// queryTime parses a time of the query; zero when it is absent.
func (c *Call) queryTime(name string) (time.Time, error) {
	text := c.URL.Query().Get(name)
	if text == "" {
		return time.Time{}, nil
	}
	t, err := c.ParseTime(text)
	if err != nil {
		return t, Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter %s: %v", name, err)
	}
	return t, nil
}

// resolveTimes rewrites the times in the decoded body of a t in RFC 3339, and reports whether
// it changed any. It leaves invalid ones for checkType.
func resolveTimes(value any, t reflect.Type, parse func(string) (time.Time, error)) (changed bool) {
	object, ok := value.(map[string]any)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if !ok || t.Kind() != reflect.Struct {
		return false
	}
	for _, f := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		text, _ := object[name].(string)
		if f.Type != reflect.TypeFor[time.Time]() {
			changed = resolveTimes(object[name], f.Type, parse) || changed
		} else if _, err := time.Parse(time.RFC3339, text); err != nil && strings.TrimSpace(text) != "" {
			if at, err := parse(text); err == nil {
				object[name], changed = at.Format(time.RFC3339Nano), true
			}
		}
	}
	return changed
}
