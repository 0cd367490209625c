package output

import (
	"bytes"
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
	notPDF = reject.Reason{
		Code: "not_complete_pdf", Text: "{name} would not be a complete PDF document; check the type and encoding of the content, and whether its sender splits it",
	}
	notBase64 = reject.Reason{Code: "not_base64", Text: "{value} is not a complete file in base64; check the mapped field, or ask its sender for a new one"}
)

// decode ignores white space, because senders wrap long lines.
func decode(content any) ([]byte, error) {
	text, isText := value.Get(content, Base64Field).(string)
	if !isText {
		return nil, notAFile.New()
	}
	const minHex = 32 // base64 of that length has other letters too
	compact := strings.Join(strings.Fields(text), "")
	isHex := len(compact) >= minHex && strings.Trim(compact, "0123456789ABCDEFabcdef") == "" && strings.Trim(compact, "A") != ""
	data, err := base64.StdEncoding.DecodeString(compact)
	if err != nil || isHex {
		return nil, notBase64.New("value", reject.Excerpt(text))
	}
	return data, nil
}

// checkBytes also rejects a part of a PDF document, which is valid base64.
func checkBytes(name string, content any) error {
	if _, isReceived := value.AsBlob(content); isReceived {
		return nil
	}
	data, err := decode(content)
	if err != nil {
		return err
	}
	const margin = 1024 // readers accept that much before the start and after the end
	hasStart, hasEnd := bytes.Contains(data[:min(len(data), margin)], []byte("%PDF-")), bytes.Contains(data[max(len(data)-margin, 0):], []byte("%%EOF"))
	if strings.EqualFold(path.Ext(name), ".pdf") && (!hasStart || !hasEnd) {
		return notPDF.New("name", reject.Excerpt(name))
	}
	return nil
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
