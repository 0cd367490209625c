package websocket

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"
	"unicode/utf8"

	ws "github.com/coder/websocket"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/service"
)

const (
	sendOp    = "websocket.send"
	requestOp = "websocket.request"

	limitSetting = "websocket.max_message"
)

type sendArgs struct {
	connector.On
	broker.Body
}

// Read implements [connector.Reader].
func (a *sendArgs) Read(operation string) error {
	present, err := a.Decode()
	if err == nil && !present {
		err = errors.New("one of json, text, base64 and blob is required")
	}
	if err != nil {
		return connector.WrongArgs(operation, a.Connection, err)
	}
	return nil
}

type requestArgs struct {
	sendArgs
	Match     string `json:"match" help:"A top-level field of json, such as id. The response is the first message with the same value in that field. Without it, the response is the next message."`
	TimeoutMS int64  `json:"timeout_ms" help:"Time limit in milliseconds. The default is the connection's timeout."`

	matched string
}

// Read implements [connector.Reader].
func (a *requestArgs) Read(operation string) error {
	if err := a.sendArgs.Read(operation); err != nil {
		return err
	}
	if a.TimeoutMS < 0 || a.TimeoutMS > (24*time.Hour).Milliseconds() {
		return connector.WrongArgs(operation, a.Connection, errors.New("timeout_ms must be between 0 and 86400000"))
	}
	if a.Match == "" {
		return nil
	}
	if a.matched = fieldOf(a.JSON, a.Match); a.matched == "" {
		return connector.WrongArgs(operation, a.Connection, fmt.Errorf("match requires json to be an object with the field %q", a.Match))
	}
	return nil
}

// fieldOf returns a field of a JSON object in a comparable form, or "" if there is none.
func fieldOf(object []byte, name string) string {
	var fields map[string]json.RawMessage
	if json.Unmarshal(object, &fields) != nil {
		return ""
	}
	var text string
	if raw := fields[name]; bytes.HasPrefix(raw, []byte(`"`)) && json.Unmarshal(raw, &text) == nil {
		return `"` + text // senders escape differently
	}
	return string(fields[name])
}

type response struct {
	JSON   json.RawMessage `json:"json,omitempty" help:"The response, if it is a text message that contains JSON."`
	Text   *string         `json:"text,omitempty" help:"The response, if it is a text message."`
	Base64 *string         `json:"base64,omitempty" help:"The response, if it is a binary message."`
}

type sendResult struct{}

func send(ctx context.Context, l *link, c *service.Call, a *sendArgs) (sendResult, error) {
	return sendResult{}, l.exchange(ctx, c, a, 0, nil)
}

func request(ctx context.Context, l *link, c *service.Call, a *requestArgs) (r response, err error) {
	limit := int64(l.spec.WebSocket.MaxMessage)
	w := &waiter{response: make(chan message, 1), accepts: func(m message) bool {
		return a.Match == "" || int64(len(m.data)) > limit || fieldOf(m.data, a.Match) == a.matched
	}}
	if err = l.exchange(ctx, c, &a.sendArgs, time.Duration(a.TimeoutMS)*time.Millisecond, w); err != nil {
		return r, err
	}
	switch m := <-w.response; {
	case int64(len(m.data)) > limit:
		e := broker.TooLarge(l.name, true, limit, limitSetting)
		e.Status = http.StatusBadGateway
		return r, &connector.Seen{Err: e}
	case m.binary || !utf8.Valid(m.data):
		r.Base64 = new(base64.StdEncoding.EncodeToString(m.data))
	default:
		r.Text = new(string(m.data))
		if json.Valid(m.data) {
			r.JSON = m.data
		}
	}
	return r, nil
}

// exchange sends a message. If it succeeds, w has its response; without w,
// the server has read the message. ownLimit replaces the connection's timeout, unless it is 0.
func (l *link) exchange(ctx context.Context, c *service.Call, a *sendArgs, ownLimit time.Duration, w *waiter) error {
	data, err := a.Bytes(c, l.name, int64(l.spec.WebSocket.MaxMessage), limitSetting)
	if err != nil {
		return err
	}
	kind := ws.MessageText
	if a.Base64 != nil || a.Blob != nil {
		kind = ws.MessageBinary
	}
	p := l.senders
	if w != nil {
		p = l.requesters
	}
	limited, cancel := progress.Within(ctx, ownLimit)
	defer cancel()
	limit := cmp.Or(ownLimit, l.spec.Timeout.Std())
	limited, timeout := progress.Start(limited, limit, context.DeadlineExceeded)
	defer timeout.Stop()
	start := time.Now()
	sent, err := p.exchange(limited, timeout, kind, data, w)
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return connector.Stopped(ctx, l.name)
	case limited.Err() != nil && sent:
		err = fmt.Errorf("no response within %s", limit)
	}
	seen := l.unavailable(sent, err)
	if limited.Err() != nil || !sent && time.Since(start) >= limit { // the handshake has its own deadline
		seen.Err.Code, seen.Err.Status = service.CodeTimeout, http.StatusGatewayTimeout
	}
	return seen
}

func (p *pool) exchange(ctx context.Context, timeout *progress.Timeout, kind ws.MessageType, data []byte, w *waiter) (sent bool, err error) {
	select {
	case p.slots <- struct{}{}:
		defer func() { <-p.slots }()
	case <-ctx.Done():
		return false, errors.New("earlier messages did not finish in time")
	}
	s, err := p.get(ctx)
	if err != nil {
		return false, err
	}
	timeout.Observe(progress.NewProbe(s.raw, int64(p.link.spec.WebSocket.MaxMessage)))
	if err = s.exchange(ctx, kind, data, w); err != nil {
		s.abort() // a late response must not reach the next request
		return true, err
	}
	p.put(s)
	return true, nil
}

func (s *socket) exchange(ctx context.Context, kind ws.MessageType, data []byte, w *waiter) error {
	defer context.AfterFunc(ctx, func() { _ = s.raw.Close() })()
	s.waiter.Store(w)
	if err := s.Write(ctx, kind, data); err != nil {
		return s.explain(ctx, err)
	}
	if w == nil {
		return s.confirm(ctx)
	}
	select {
	case m := <-w.response:
		w.response <- m
	case <-s.ended:
		if len(w.response) == 0 {
			return s.err
		}
	}
	return nil
}
