package rehearse

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"io"
	"regexp"
	"slices"
	"unicode/utf8"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// maxComparedText is the size in bytes up to which a blob is compared by its fields, and not by its digest.
const maxComparedText = 4 << 20

var blobID = regexp.MustCompile(`sbxblob_[A-Z2-7]+`)

// encode returns the JSON of a value that is known to have one.
func encode(value any) json.RawMessage {
	text, err := ordered.Append(nil, value, 0)
	if err != nil {
		return json.RawMessage("null")
	}
	return text
}

// without removes members from a JSON object. It returns other text unchanged.
func without(object json.RawMessage, names ...string) json.RawMessage {
	out := []byte{'{'}
	isObject := ordered.Members(object, func(name string, value json.RawMessage) {
		if !slices.Contains(names, name) {
			out = append(append(append(ordered.AppendText(out, name), ':'), value...), ',')
		}
	})
	if !isObject {
		return object
	}
	return append(bytes.TrimSuffix(out, []byte{','}), '}')
}

// withBlobContents returns a copy of JSON in which the handles of blobs have their content instead of their random ID.
func withBlobContents(blobs *service.Blobs, text []byte) (json.RawMessage, error) {
	if !service.HasBlob(text) {
		return bytes.Clone(text), nil
	}
	tree, err := ordered.Decode(text)
	if err != nil {
		return nil, err
	}
	budget := maxObserved
	if err := inlineBlobs(blobs, tree, &budget); err != nil {
		return nil, err
	}
	return ordered.Append(nil, tree, 0)
}

// inlineBlobs changes the handles in a decoded value. Beyond budget bytes, it uses digests.
func inlineBlobs(blobs *service.Blobs, value any, budget *int) (err error) {
	switch v := value.(type) {
	case []any:
		for i := 0; i < len(v) && err == nil; i++ {
			err = inlineBlobs(blobs, v[i], budget)
		}
	case *ordered.Object:
		handle, _ := v.Get("$blob")
		if id, ok := handle.(string); ok && blobID.MatchString(id) {
			return inlineBlob(blobs, id, v, budget)
		}
		for i := 0; i < v.Len() && err == nil; i++ {
			_, member := v.At(i)
			err = inlineBlobs(blobs, member, budget)
		}
	}
	return err
}

func inlineBlob(blobs *service.Blobs, id string, handle *ordered.Object, budget *int) error {
	from, err := blobs.Open(service.Blob{ID: id})
	if err != nil {
		return err
	}
	handle.Delete("$blob")
	handle.Delete("size")
	if from.Size() > int64(min(maxComparedText, *budget)) {
		digest := sha256.New()
		_, err = io.Copy(digest, from)
		handle.Set("content", digestText(digest.Sum(nil)))
		return err
	}
	data, err := io.ReadAll(from)
	*budget -= len(data)
	handle.Set("content", textOrDigest(data))
	return err
}

func textOrDigest(data []byte) string {
	if utf8.Valid(data) {
		return string(data)
	}
	digest := sha256.Sum256(data)
	return digestText(digest[:])
}

func digestText(digest []byte) string { return "sha256:" + hex.EncodeToString(digest) }

// textMember returns a string in a JSON object, or "".
func textMember(object json.RawMessage, name string) (text string) {
	ordered.Members(object, func(member string, value json.RawMessage) {
		if member == name {
			text, _ = ordered.Text(value)
		}
	})
	return text
}
