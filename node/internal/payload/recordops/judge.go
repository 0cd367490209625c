package recordops

import (
	"context"
	"encoding/json"
	"errors"
	"io"

	"signalbox.internal/node/internal/payload/verdict"
	"signalbox.internal/node/service"
)

// judgedResponse has its body in one of the forms that a connection returns.
type judgedResponse struct {
	verdict.Response
	JSON   json.RawMessage `json:"json"`
	Text   string          `json:"text"`
	Base64 []byte          `json:"base64"`
	Blob   *service.Blob   `json:"blob"`
}

// judge returns the [verdict.Verdict] on a response.
func judge(_ context.Context, c *service.Call, raw json.RawMessage) (any, error) {
	var in struct {
		Response judgedResponse      `json:"response"`
		Expected verdict.Expectation `json:"expected"`
	}
	if err := service.DecodeArgs("records.judge", raw, &in); err != nil {
		return nil, err
	}
	r := &in.Response
	switch {
	case r.Blob != nil:
		if err := r.readEnds(c.Blobs); err != nil {
			return nil, err
		}
	case r.JSON != nil:
		r.Body = r.JSON
	default:
		r.Body = append(r.Base64, r.Text...)
	}
	return verdict.Judge(r.Response, in.Expected), nil
}

// readEnds reads a download, or only the ends of one that is too large to be parsed.
func (r *judgedResponse) readEnds(blobs *service.Blobs) error {
	content, err := blobs.Open(*r.Blob)
	if err != nil {
		return err
	}
	r.Name, r.Size = r.Blob.Name, content.Size()
	length := r.Size
	if length > verdict.MaxExamined {
		length = 4096
	}
	r.Body, r.Tail = make([]byte, length), make([]byte, min(r.Size, 4))
	_, headErr := io.ReadFull(io.NewSectionReader(content, 0, length), r.Body)
	_, tailErr := io.ReadFull(io.NewSectionReader(content, r.Size-int64(len(r.Tail)), 4), r.Tail)
	return errors.Join(headErr, tailErr)
}
