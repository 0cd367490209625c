package amqp

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/odb/textfile"
)

// decodeBody decompresses a gzip body. A result longer than limit is incomplete.
func decodeBody(d *amqp091.Delivery, limit int64) ([]byte, error) {
	encoding, _, _ := strings.Cut(d.ContentEncoding, ":") // Spring appends the character set
	if !strings.EqualFold(encoding, "gzip") || int64(len(d.Body)) > limit {
		return d.Body, nil
	}
	var body []byte
	r, err := gzip.NewReader(bytes.NewReader(d.Body))
	if err == nil {
		body, err = io.ReadAll(io.LimitReader(r, limit+1))
	}
	if err != nil {
		return d.Body, fmt.Errorf("content_encoding is gzip, but the body cannot be decompressed: %w", err)
	}
	return body, nil
}

// mediaType returns the content type, with the character set that many clients put in
// content_encoding.
func mediaType(d *amqp091.Delivery) string {
	if d.ContentType == "" || d.ContentEncoding == "" || strings.Contains(strings.ToLower(d.ContentType), "charset=") {
		return d.ContentType
	}
	encoding := strings.TrimPrefix(strings.ToLower(d.ContentEncoding), "gzip:")
	families := []string{"iso-8859-", "windows-", "latin", "utf-16"}
	if slices.ContainsFunc(families, func(prefix string) bool { return strings.HasPrefix(encoding, prefix) }) {
		return d.ContentType + "; charset=" + encoding
	}
	return d.ContentType
}

// represent returns a reply's body in exactly one of three forms.
func represent(body []byte, contentType string) (asJSON json.RawMessage, text *string, binary []byte) {
	if !utf8.Valid(body) {
		return nil, nil, body
	}
	value := textfile.TrimMark(body)
	if (contentType == "" || strings.Contains(strings.ToLower(contentType), "json")) && json.Valid(value) {
		return value, nil, nil
	}
	return nil, new(string(body)), nil
}
