// Package broker converts message bodies and errors for the AMQP and Kafka connectors. It
// performs no network I/O.
package broker

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/netguard"
	"signalbox.internal/node/service"
)

// Body is the body in the arguments of an operation. At most one field is set.
type Body struct {
	JSON   json.RawMessage `json:"json" help:"A value to send as JSON."`
	Text   *string         `json:"text" help:"Text to send as UTF-8."`
	Base64 *string         `json:"base64" help:"Bytes to send, encoded as base64."`
	Blob   *service.Blob   `json:"blob" help:"A blob whose content is sent."`

	data []byte
}

// TypeJSON is the media type of a body given as JSON.
const TypeJSON = "application/json"

// Decode validates the body and reports whether there is one. Call it before [Body.Bytes].
func (b *Body) Decode() (present bool, err error) {
	forms := 0
	for _, set := range [...]bool{b.JSON != nil, b.Text != nil, b.Base64 != nil, b.Blob != nil} {
		if set {
			forms++
		}
	}
	switch {
	case forms > 1:
		return true, errors.New("use only one of json, text, base64 and blob")
	case b.JSON != nil:
		b.data = b.JSON
	case b.Text != nil:
		b.data = append([]byte{}, *b.Text...)
	case b.Base64 != nil:
		if b.data, err = base64.StdEncoding.DecodeString(*b.Base64); err != nil {
			return true, fmt.Errorf("base64 is invalid: %w", err)
		}
	}
	return forms == 1, nil
}

// Type returns the media type of the body, or "" if it is unknown. fallback applies to every form
// except JSON.
func (b *Body) Type(fallback string) string {
	switch {
	case b.JSON != nil:
		return TypeJSON
	case b.Text != nil:
		return cmp.Or(fallback, "text/plain; charset=utf-8")
	case b.Blob != nil:
		return cmp.Or(b.Blob.Type, fallback)
	}
	return fallback
}

// Bytes returns the content, or nil if there is no body. Content above limit is a too_large error
// that names setting.
func (b *Body) Bytes(call *service.Call, connection string, limit int64, setting string) ([]byte, error) {
	if b.Blob == nil {
		if int64(len(b.data)) > limit {
			return nil, TooLarge(connection, false, limit, setting)
		}
		return b.data, nil
	}
	content, err := call.Blobs.Open(*b.Blob)
	if err != nil {
		return nil, err
	}
	if content.Size() > limit {
		return nil, TooLarge(connection, false, limit, setting)
	}
	data := make([]byte, content.Size())
	_, err = io.ReadFull(content, data)
	return data, err
}

// TooLarge returns the error of a message that exceeds a setting of its connection.
func TooLarge(connection string, sent bool, limit int64, setting string) *service.Error {
	e := service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge,
		"%s: the message exceeds %d bytes; use smaller messages or raise %s", connection, limit, setting)
	e.Details = map[string]any{"connection": connection, "sent": sent}
	return e
}

// Unavailable is [connector.Unavailable], with the code address_not_allowed if the address guard
// rejected the connection.
func Unavailable(connection string, sent bool, err error) *connector.Seen {
	seen := connector.Unavailable(connection, sent, err)
	if Guarded(err) {
		seen.Err.Code, seen.Err.Status = service.CodeNotAllow, http.StatusInternalServerError
	}
	return seen
}

// Guarded reports whether the address guard caused err.
func Guarded(err error) bool {
	_, guarded := errors.AsType[*netguard.Error](err)
	return guarded
}

// The largest oversized bodies that a dead letter includes: for any source, and for one that
// limits how many such bodies are in memory.
const (
	maxRetained = 4 << 20
	maxStored   = 64 << 20
)

// StoreLimit is [ReadLimit] for a source that limits how many large bodies are in memory.
func StoreLimit(maxBody int64) int64 { return max(maxBody, maxStored) }

// SetWholeBody is [SetBody] with [StoreLimit].
func SetWholeBody(d *connector.Delivery, body []byte, maxBody int64) {
	if SetBody(d, body, maxBody); int64(len(body)) <= StoreLimit(maxBody) {
		d.Body = body
	}
}

// ReadLimit returns how many bytes of a body a channel can use, as input or in a dead letter.
func ReadLimit(maxBody int64) int64 { return max(maxBody, maxRetained) }

// SetBody stores body in d, with a fault if it exceeds maxBody. It omits a body above [ReadLimit].
func SetBody(d *connector.Delivery, body []byte, maxBody int64) {
	size := int64(len(body))
	if size <= ReadLimit(maxBody) {
		d.Body = body
	}
	if size > maxBody {
		d.Fault = service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge,
			"the message is larger than the channel's max_body of %d bytes", maxBody)
	}
}
