package mail

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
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
	if errors.Is(err, errTextTooLarge) {
		err = fmt.Errorf("%w; raise the channel's max_body", err)
	}
	if errors.Is(err, ErrTooLarge) {
		return nil, service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "%v", err)
	}
	if err != nil {
		return nil, service.Errorf(http.StatusBadRequest, "invalid_body", "%v", err)
	}
	if err := m.SetBlobs(blobs, attach); err != nil {
		return nil, err
	}
	var input bytes.Buffer
	encoder := json.NewEncoder(&input)
	encoder.SetEscapeHTML(false)
	err = encoder.Encode(m)
	return bytes.TrimSpace(input.Bytes()), err
}

// SetBlobs creates the blobs of the attachments and defects. store adds intact content to blobs.
// After an error, no blob remains.
func (m *Message) SetBlobs(blobs *service.Blobs, store func(content []byte, mediaType, name string) (service.Blob, error)) (err error) {
	var created []*service.Blob
	defer func() {
		for i := 0; err != nil && i < len(created); i++ {
			blobs.Release(*created[i])
		}
	}()
	for i := range m.Attachments {
		if a := &m.Attachments[i]; a.Damaged {
			a.Blob, err = blobs.Attach(damagedContent(a.Name), int64(a.Size), a.Blob.Type, a.Name, nil)
		} else {
			a.Blob, err = store(a.Content, a.Blob.Type, a.Name)
		}
		if err != nil {
			return err
		}
		created = append(created, &m.Attachments[i].Blob)
	}
	for _, d := range m.Defects {
		if d.Blob == nil {
			continue
		}
		if *d.Blob, err = store(d.Content, d.Blob.Type, d.Name); err != nil {
			return err
		}
		created = append(created, d.Blob)
	}
	return nil
}

// damagedContent is the content of the damaged attachment with this name. Reading it fails, so
// that a service that ignores defects cannot take it for complete.
type damagedContent string

// ReadAt implements [io.ReaderAt].
func (name damagedContent) ReadAt([]byte, int64) (int, error) {
	return 0, service.Errorf(http.StatusBadRequest, "invalid_body",
		"the attachment %q is damaged or truncated; ask the sender for it again, or read what remains from the mail's defects", string(name))
}
