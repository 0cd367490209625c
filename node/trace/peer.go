package trace

import (
	"cmp"
	"context"
	"strconv"
)

// Peer describes the remote system of an outgoing connection. It contains no credentials, and
// does not change once a span refers to it.
type Peer struct {
	Host     string // empty for local files
	Port     int    // 0: unknown, or the database's default
	Driver   string // of a database, such as "postgres"
	Database string
}

// SetPeer records the remote system that a span calls.
func (e *Exchange) SetPeer(span int, p *Peer) {
	if e == nil || span == Root {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.ended {
		e.spans[span].Peer = p
	}
}

// SetMethod records the HTTP method of the request that is sent within the span of ctx.
func SetMethod(ctx context.Context, method string) {
	updateSpan(ctx, func(_ *Exchange, s *Span) { s.Method = method })
}

// SetTarget records what the operation in the span of ctx addresses, such as a path. It must contain no
// credentials, bodies or query values.
func SetTarget(ctx context.Context, target string) { SetTargetWithTemplate(ctx, target, "") }

// SetTargetWithTemplate is [SetTarget] for a target that was built by filling values into a template.
func SetTargetWithTemplate(ctx context.Context, target, template string) {
	updateSpan(ctx, func(_ *Exchange, s *Span) { s.Target, s.Template = target, template })
}

// SetResult records the result of the operation in the span of ctx, such as an HTTP status.
func SetResult(ctx context.Context, result string) {
	updateSpan(ctx, func(_ *Exchange, s *Span) { s.Result = result })
}

// SetRows is [SetResult] for the number of rows that a statement has returned or changed.
func SetRows(ctx context.Context, rows int64) {
	updateSpan(ctx, func(_ *Exchange, s *Span) {
		s.Result, s.Rows = strconv.FormatInt(rows, 10)+" rows", new(rows)
		if rows == 1 {
			s.Result = "1 row"
		}
	})
}

// Redacts reports whether the message of ctx must be recorded without the values of fields with this name.
func Redacts(ctx context.Context, name string) (redacts bool) {
	updateSpan(ctx, func(e *Exchange, _ *Span) {
		redacts = e.policy != nil && e.policy.Redacts(cmp.Or(e.StartedBy, e.Channel), name)
	})
	return redacts
}

// updateSpan calls update with the span of ctx, if there is one and its exchange has not ended.
func updateSpan(ctx context.Context, update func(*Exchange, *Span)) {
	p, ok := ctx.Value(placeKey{}).(*place)
	if !ok || p.span == Root {
		return
	}
	e := p.exchange
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.ended {
		update(e, &e.spans[p.span])
	}
}
