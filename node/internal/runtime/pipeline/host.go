package pipeline

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// Do runs a host operation. Absent arguments are omitted.
func (c *Call) Do(op string, args *value.Object) (any, error) {
	if err := checkFinite(args, "", value.AsString(value.Or(args.Get("connection"), op))); err != nil {
		return nil, err
	}
	result, err := c.DoJSON(op, value.Append(nil, args))
	if err != nil {
		return nil, err
	}
	return value.Parse(result)
}

// DoJSON is like [Call.Do] for JSON.
func (c *Call) DoJSON(op string, args []byte) ([]byte, error) {
	if err := c.announce(op); err != nil {
		return nil, err
	}
	return c.doNow(op, args)
}

func (c *Call) announce(op string) error {
	if c.BeforeEffect == nil || effect.Of(op).Is(effect.Computes) {
		return nil
	}
	return c.BeforeEffect(op)
}

// doNow is safe for concurrent use if the host is.
func (c *Call) doNow(op string, args []byte) ([]byte, error) {
	result, err := c.Host(op, c.originals.restore(args))
	if err == nil && op == "http.request" {
		c.originals.keep(op, result)
	}
	return result, err
}

// OriginalJSON encodes a value. One that is the input or a recent response has the digits with which it arrived.
func (c *Call) OriginalJSON(v any) []byte { return c.originals.restore(value.Append(nil, v)) }

// Warn writes a line to the node's log.
func (c *Call) Warn(message string, fields *value.Object) error {
	_, err := c.Do("log", value.Of("level", "warn", "message", message, "fields", fields))
	return err
}

// checkFinite fails for the results of a script that JSON would silently turn into null.
func checkFinite(v any, key, what string) error {
	name := ""
	switch v := v.(type) {
	case value.Number:
		if !v.IsFinite() {
			name = string(v)
		}
	case value.Date:
		if v == value.InvalidDate {
			name = "an invalid Date"
		}
	case []any:
		for _, element := range v {
			if err := checkFinite(element, key, what); err != nil {
				return err
			}
		}
	case *value.Object:
		for key, member := range v.All() {
			if err := checkFinite(member, key, what); err != nil {
				return err
			}
		}
	}
	if name == "" {
		return nil
	}
	message := fmt.Sprintf("%s: the value at %.100q is %s; use null for a missing value", what, key, name)
	return &service.Error{Code: service.CodeArguments, Status: http.StatusInternalServerError, Message: message}
}

// maxOriginals bounds the texts that an attempt retains.
const maxOriginals = 4

// originals are the input and the responses whose numbers a value writes in another way, such as 6.30. If one is passed
// on unchanged, it has its own digits again.
type originals struct {
	mu    sync.Mutex
	texts [][]byte
}

func (o *originals) keep(op string, data []byte) {
	if found, err := ordered.Inspect(data, 0); err != nil || !found.Styled {
		return
	}
	if op == "http.request" {
		data = []byte(gjson.GetBytes(data, "json").Raw)
	}
	if data = bytes.TrimSpace(data); len(data) == 0 || !utf8.Valid(data) {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.texts) == maxOriginals { // the input stays, and the oldest response goes
		o.texts = append(o.texts[:1], o.texts[2:]...)
	}
	o.texts = append(o.texts, data)
}

// textOf returns the original of a list, or "" if it has none.
func (o *originals) textOf(list []any) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !slices.ContainsFunc(o.texts, func(text []byte) bool { return text[0] == '[' }) {
		return ""
	}
	text := value.Append(nil, list)
	if original := ordered.Restore(text, o.texts); !bytes.Equal(original, text) {
		return string(original)
	}
	return ""
}

func (o *originals) isEmpty() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.texts) == 0
}

func (o *originals) restore(args []byte) []byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	return ordered.Restore(args, o.texts)
}
