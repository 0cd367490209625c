package sdk_test

import (
	"context"
	"encoding/json"
	"io"
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
)

func TestBlobs(t *testing.T) {
	t.Parallel()
	stamp := mustFunc(t, "stamp", func(c *sdk.Ctx, in *sdk.Blob) (*struct{}, error) {
		source, err := c.Blobs().Open(*in)
		if err != nil {
			return nil, err
		}
		stamped, err := c.Blobs().Write(in.Type, "stamped-"+in.Name, func(w io.Writer) error {
			_, _ = io.WriteString(w, "seen: ")
			_, err := io.Copy(w, source)
			return err
		})
		if err != nil {
			return nil, err
		}
		signed, err := c.HTTPDo("signer", sdk.HTTPRequest{Multipart: []sdk.Part{{Name: "file", Blob: &stamped}}, As: "blob"})
		if err != nil {
			return nil, err
		}
		return nil, c.RespondBlob(201, nil, *signed.Blob)
	})
	kit := sdktest.New(t, sdktest.Fakes{"http.request": func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
		var request sdk.HTTPRequest
		if err := json.Unmarshal(args, &request); err != nil {
			return nil, err
		}
		return sdk.HTTPAnswer{Status: 200, Blob: request.Multipart[0].Blob}, nil
	}}, stamp)
	reply, err := kit.Reply("stamp", kit.Blob([]byte("order"), "text/plain", "a.txt"))
	if err != nil {
		t.Fatal(err)
	}
	if got := string(kit.Bytes(*reply.Blob)); got != "seen: order" || reply.Status != 201 || reply.ContentType != "text/plain" ||
		reply.Header.Get("Content-Disposition") != `attachment; filename="stamped-a.txt"` {
		t.Errorf("the reply is %+v with %q", reply, got)
	}
}
