package output

import (
	"encoding/base64"
	"io"
	"mime"
	"path"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// The content of the format bytes is the blob that was received, or an embedded file.

// Base64Field is the only field of an embedded file.
const Base64Field = "base64"

var (
	notAFile = reject.Reason{
		Code: "not_file", Text: "the record is not a file; the format bytes requires a source with the same format",
	}
	notBase64 = reject.Reason{Code: "not_base64", Text: "{value} is not a complete file in base64; check the mapped field, or ask its sender for a new one"}
)

// decode ignores white space, because senders wrap long lines.
func decode(content any) ([]byte, error) {
	text, isText := value.Get(content, Base64Field).(string)
	if !isText {
		return nil, notAFile.New()
	}
	data, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(text), ""))
	if err != nil {
		return nil, notBase64.New("value", reject.Excerpt(text))
	}
	return data, nil
}

func checkBytes(content any) error {
	if _, isReceived := value.AsBlob(content); isReceived {
		return nil
	}
	_, err := decode(content)
	return err
}

func showBytes(content any) (any, error) {
	if value.Get(content, Base64Field) == nil {
		return value.Of("size", value.Get(content, "size")), nil
	}
	data, err := decode(content)
	return value.Of("size", len(data)), err
}

// decodedFile returns the embedded file of a result.
func decodedFile(run *pipeline.Run, result any) (service.Blob, error) {
	data, err := decode(value.Get(result, "content"))
	if err != nil {
		return service.Blob{}, err
	}
	return run.Blobs.Write(mime.TypeByExtension(path.Ext(value.AsString(value.Get(result, "name")))), "", func(to io.Writer) error {
		_, err := to.Write(data)
		return err
	})
}
