package sdk

import (
	"encoding/json"
	"time"
)

// WebSocketMessage is a message to send. Exactly one of JSON, Text and Base64 is its content;
// Base64 is sent as a binary message.
type WebSocketMessage struct {
	JSON   any    `json:"json,omitempty"`
	Text   string `json:"text,omitempty"`
	Base64 []byte `json:"base64,omitempty"`
}

// WebSocketRequest is a message that expects a response.
type WebSocketRequest struct {
	WebSocketMessage
	// Match names a top-level field of JSON. The response is the first message with the same value
	// in that field. If it is empty, the response is the next message.
	Match   string        `json:"match,omitempty"`
	Timeout time.Duration `json:"-"` // 0: the connection's timeout
}

// WebSocketResponse is the response to a [WebSocketRequest].
type WebSocketResponse struct {
	JSON   json.RawMessage `json:"json,omitempty"`   // if Text is JSON
	Text   string          `json:"text,omitempty"`   // of a text message
	Base64 []byte          `json:"base64,omitempty"` // of a binary message
}

// WebSocketSend sends a message through the outgoing connection of that name, and returns when
// the server has read it.
func (c *Ctx) WebSocketSend(connection string, m WebSocketMessage) error {
	return c.Host("websocket.send", struct {
		Connection string `json:"connection"`
		WebSocketMessage
	}{connection, m}, nil)
}

// WebSocketCall sends a request through the outgoing connection of that name, and returns the response.
func (c *Ctx) WebSocketCall(connection string, r WebSocketRequest) (response WebSocketResponse, err error) {
	err = c.Host("websocket.request", struct {
		Connection string `json:"connection"`
		WebSocketRequest
		TimeoutMS int64 `json:"timeout_ms,omitempty"`
	}{connection, r, r.Timeout.Milliseconds()}, &response)
	return response, err
}

// WebSocketInfo describes a message that a channel with the transport websocket received.
type WebSocketInfo struct {
	Binary bool `json:"binary"`
}

// WebSocket describes the WebSocket message of the call; nil if there is none.
func (c *Ctx) WebSocket() *WebSocketInfo { return brokerInfo[WebSocketInfo](c, "websocket") }
