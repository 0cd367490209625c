package sdktest

import (
	"bytes"
	"io"

	"signalbox.internal/node/service"
)

// Blob returns a blob for the input of a service or the result of a fake. Unlike on a node, the
// blobs of a kit stay valid until the test ends.
func (k *Kit) Blob(content []byte, mediaType, name string) service.Blob {
	k.t.Helper()
	b, err := k.blobs.Attach(bytes.NewReader(content), int64(len(content)), mediaType, name, nil)
	if err != nil {
		k.t.Fatalf("create blob: %v", err)
	}
	return b
}

// Bytes returns the content of a blob that a service returned or passed to a fake.
func (k *Kit) Bytes(b service.Blob) []byte {
	k.t.Helper()
	r, err := k.blobs.Open(b)
	if err != nil {
		k.t.Fatalf("open blob: %v", err)
	}
	content, err := io.ReadAll(r)
	if err != nil {
		k.t.Fatalf("read blob: %v", err)
	}
	return content
}

// Reply calls a service like [Kit.Invoke] and returns the status, headers and blob that it set
// for the channel's response.
func (k *Kit) Reply(name string, input any) (service.Reply, error) {
	k.t.Helper()
	c, _, err := k.call(name, input)
	return c.Reply, err
}
