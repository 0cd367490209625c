package endpoint

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/odb/message"
)

var notFound = message.Template{Code: "object_not_found", Text: "{kind} {name} not found"}

// Reject returns an error that is sent to the caller unchanged.
func Reject(status int, code, format string, args ...any) *api.Problem {
	return &api.Problem{Status: status, Code: code, Detail: fmt.Sprintf(format, args...)}
}

// RejectWith is [Reject] for a message of the catalog.
func RejectWith(status int, code string, n *message.Notice) *api.Problem {
	return &api.Problem{Status: status, Code: code, Detail: n.Text, Diagnosis: n.Cause}
}

// NotFound rejects a request for an object that does not exist.
func NotFound(kind, name string) error {
	return RejectWith(http.StatusNotFound, api.CodeNotFound, notFound.New("kind", kind, "name", strconv.Quote(name)))
}

// Marshal encodes a response: like json.Marshal, but without escaping <, > and &.
func Marshal(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, fmt.Errorf("encode response: %w", err)
	}
	return b.Bytes(), nil
}

// ensureItems makes the items of an empty list [] instead of null, as the pages' types declare.
func ensureItems(response reflect.Value) {
	if response.Kind() != reflect.Struct {
		return
	}
	items := response.FieldByName("Items")
	if items.Kind() == reflect.Slice && items.IsNil() && items.CanSet() {
		items.Set(reflect.MakeSlice(items.Type(), 0, 0))
	}
}
