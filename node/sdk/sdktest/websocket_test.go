package sdktest

import (
	"testing"
	"time"

	"signalbox.internal/node/sdk"
)

func TestWebSocketServer(t *testing.T) {
	server := &WebSocketServer{Respond: func(r WebSocketSent) (sdk.WebSocketResponse, error) {
		return sdk.WebSocketResponse{Text: "re: " + r.Text}, nil
	}}
	ask, err := sdk.Func("ask", func(c *sdk.Ctx, text *string) (*string, error) {
		if err := c.WebSocketSend("feed", sdk.WebSocketMessage{Base64: []byte{1}}); err != nil {
			return nil, err
		}
		response, err := c.WebSocketCall("feed", sdk.WebSocketRequest{WebSocketMessage: sdk.WebSocketMessage{Text: *text}, Timeout: time.Second})
		return &response.Text, err
	})
	if err != nil {
		t.Fatal(err)
	}
	kit := New(t, server.Fakes(), ask)
	var got string
	if err := kit.Invoke("ask", "price", &got); err != nil || got != "re: price" {
		t.Errorf("got %q, %v", got, err)
	}
	if sent := server.Sent(); len(sent) != 2 || len(sent[0].Base64) != 1 || sent[1].Timeout != time.Second || sent[1].Connection != "feed" {
		t.Errorf("the server got %+v", sent)
	}
}
