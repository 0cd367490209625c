package mail

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// MediaType is the type of an unparsed message.
const MediaType = "message/rfc822"

// Oversized returns the error of a message that exceeds the channel's imap.max_size.
func Oversized(channel *odb.ChannelSpec) *service.Error {
	return service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "%v: it exceeds the channel's imap.max_size of %s", ErrTooLarge, channel.IMAP.MaxSize)
}

// Input converts a message to the input of a channel's service. It adds the attachments to blobs.
// The error is a [*service.Error].
func Input(raw []byte, channel *odb.ChannelSpec, blobs *service.Blobs) ([]byte, error) {
	if int64(len(raw)) > int64(channel.IMAP.MaxSize) {
		return nil, Oversized(channel)
	}
	attach := func(content []byte, mediaType, name string) (service.Blob, error) {
		return blobs.Attach(bytes.NewReader(content), int64(len(content)), mediaType, name, nil)
	}
	if channel.Body == "blob" {
		blob, err := attach(raw, MediaType, "message.eml")
		if err != nil {
			return nil, err
		}
		return json.Marshal(blob)
	}
	m, err := Parse(raw, channel.IMAP.Charset, int(channel.MaxBody))
	if errors.Is(err, ErrTooLarge) {
		return nil, service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "%v", err)
	}
	if err != nil {
		return nil, service.Errorf(http.StatusBadRequest, "invalid_body", "%v", err)
	}
	for i, a := range m.Attachments {
		if m.Attachments[i].Blob, err = attach(a.Content, a.Blob.Type, a.Name); err != nil {
			return nil, err
		}
	}
	var input bytes.Buffer
	encoder := json.NewEncoder(&input)
	encoder.SetEscapeHTML(false)
	err = encoder.Encode(m)
	return bytes.TrimSpace(input.Bytes()), err
}
