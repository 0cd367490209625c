package sdk

import (
	"net/http"

	"signalbox.internal/node/service"
)

// Blob is a handle to bytes that the node holds until the root call ends. Use it as the input
// type of a service behind a channel with body=blob, or as a field for an uploaded file.
type Blob = service.Blob

// Part is one part of a multipart body: a file if Blob is set, otherwise a text field.
type Part = service.Part

// Blobs returns the call's blobs: Open reads one, Write and Create build one, and Release frees one.
func (c *Ctx) Blobs() *service.Blobs { return c.call.Blobs }

// RespondBlob streams b as the response instead of the service's result. A blob with a name is
// offered as a download unless header has a Content-Disposition. Status 0 keeps the channel's status.
func (c *Ctx) RespondBlob(status int, header http.Header, b Blob) error {
	c.call.Reply = service.Reply{Status: status, Header: header}
	return c.call.SendBlob(b)
}

// ReadFileBlob returns a file of a folder connection as a blob, without copying it.
func (c *Ctx) ReadFileBlob(connection, path string) (Blob, error) {
	var out struct {
		Blob Blob `json:"blob"`
	}
	err := c.Host("file.read", map[string]any{"connection": connection, "path": path, "as": "blob"}, &out)
	return out.Blob, err
}

// WriteFileBlob writes a blob to a file of a folder connection and publishes it atomically.
// Without replace, an existing file is an error.
func (c *Ctx) WriteFileBlob(connection, path string, b Blob, replace bool) error {
	return c.Host("file.write", map[string]any{"connection": connection, "path": path, "blob": b, "replace": replace}, nil)
}
