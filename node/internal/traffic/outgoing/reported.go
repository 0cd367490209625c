package outgoing

import (
	"context"
	"encoding/json"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/throttle"
	"signalbox.internal/node/service"
)

// loginWatcher is implemented by a [connector.Link] that can learn of a rejected login after its response.
type loginWatcher interface {
	NoteRejectedLogin(ctx context.Context, renew bool) (renewed bool)
}

// opThrottled treats the last response like a 429, and returns whether the request can be repeated now.
func (m *Manager) opThrottled(ctx context.Context, call *service.Call, args json.RawMessage) (any, error) {
	var in struct {
		connector.On
		RetryAfter int32 `json:"retry_after_ms"`
	}
	if err := service.DecodeArgs("outgoing.throttled", args, &in); err != nil {
		return nil, err
	}
	ctx, done := m.bind(m.limits.Pace(ctx, in.Connection, call))
	defer done()
	waited, err := throttle.AwaitReported(ctx, time.Duration(in.RetryAfter)*time.Millisecond)
	if err != nil {
		return nil, err
	}
	return waited, nil
}

// opLoginRejected treats the last response like a 401, and returns whether the connection has a new access token.
func (m *Manager) opLoginRejected(ctx context.Context, _ *service.Call, args json.RawMessage) (any, error) {
	var in struct {
		connector.On
		Renew bool `json:"renew"`
	}
	if err := service.DecodeArgs("outgoing.loginRejected", args, &in); err != nil {
		return nil, err
	}
	c, err := m.acquire(in.Connection, []string{"http"})
	if err != nil {
		return nil, err
	}
	defer c.release()
	link, ok := c.link.(loginWatcher)
	return ok && link.NoteRejectedLogin(ctx, in.Renew), nil
}
