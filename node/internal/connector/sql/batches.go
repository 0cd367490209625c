package sql

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

const (
	defaultBatch = 1000 // rows
	maxCursors   = 100  // that one tree of calls has open on one connection
)

type openArgs struct {
	arguments
	Size       *int `json:"size"`
	LocalTimes bool `json:"local_times"`
	// Numbers names columns whose fractions are JSON numbers instead of text, if their type is numeric.
	Numbers []string `json:"numbers"`
}

// ReadQuick implements [connector.Quick] for the queries of integrations.
func (a *openArgs) ReadQuick(raw json.RawMessage) bool {
	return a.readQuickWith(raw, func(name string, value json.RawMessage) bool {
		a.LocalTimes = name == "local_times" && string(value) == "true"
		return a.LocalTimes
	})
}

type cursorArgs struct {
	connector.On
	Cursor string `json:"cursor" required:"true"`
}

// Session implements [connector.Continued].
func (a *cursorArgs) Session() string { return a.Cursor }

// Read implements [connector.Reader].
func (a *cursorArgs) Read(operation string) error {
	if a.Cursor == "" {
		return connector.WrongArgs(operation, a.Connection, errors.New("cursor is required"))
	}
	return nil
}

func runOpen(ctx context.Context, l *link, call *service.Call, a *openArgs) (json.RawMessage, error) {
	c, err := l.newCursor(ctx, call, a)
	if err != nil {
		return nil, err
	}
	var rows []byte
	var more, pinned bool
	err = l.one(ctx, a.of(call), func(ctx context.Context, on execer, b bound) (err error) {
		rows, more, err = c.open(ctx, on, b)
		pinned = c.tx == nil && c.stream != nil
		return err
	})
	if err != nil {
		if c.tx == nil { // the statement's own transaction can fail after the rows are spooled
			c.close(ctx)
		}
		return nil, err
	}
	if more {
		l.keep(ctx, c.id, &session{cursor: c, owner: call, scoped: true, pinned: pinned})
	}
	return c.batch(rows, more), nil
}

func (s *link) newCursor(ctx context.Context, call *service.Call, a *openArgs) (*cursor, error) {
	c := &cursor{link: s, id: "cursor_" + rand.Text(), size: min(defaultBatch, s.spec.MaxRows), gate: newGate()}
	c.blobs = cmp.Or(call.Blobs, service.NewBlobs(nil))
	c.value, c.numbers = s.dialect.value, a.Numbers
	if a.LocalTimes {
		c.value = s.localValue
	}
	if a.Size != nil {
		c.size = *a.Size
	}
	if c.size < 1 || c.size > s.spec.MaxRows {
		return nil, s.wrong(fmt.Errorf("the batch size is %d; it must be between 1 and the connection's max_rows, %d", c.size, s.spec.MaxRows))
	}
	root := rootOf(call)
	if s.countSessions(func(se *session) bool { return se.cursor != nil && se.root == root }) >= maxCursors {
		return nil, s.refusal(service.CodeTooLarge, "cursors", fmt.Sprintf("the call has %d open cursors, which is the limit; finish or close them", maxCursors))
	}
	if a.Transaction != "" {
		t, err := s.transactionOf(ctx, call, a.Transaction)
		if err != nil {
			return nil, err
		}
		c.tx, c.gate = t, t.gate
	}
	return c, nil
}

func runFetch(ctx context.Context, l *link, call *service.Call, a *cursorArgs) (json.RawMessage, error) {
	se := l.find(call, a.Cursor)
	if se == nil || se.cursor == nil {
		return nil, l.sessionEnded(ctx, cursorEnded)
	}
	c := se.cursor
	if !c.gate.enter(ctx) {
		return nil, connector.Stopped(ctx, l.name)
	}
	defer c.gate.leave()
	if c.stream == nil && c.spooled == nil {
		return nil, l.sessionEnded(ctx, cursorEnded)
	}
	ctx, cancel := l.limited(ctx)
	defer cancel()
	rows, more, err := c.next(ctx)
	switch {
	case err == nil:
		return c.batch(rows, more), nil
	case c.tx != nil:
		return nil, c.tx.fail(ctx, err, false)
	}
	return nil, l.report(ctx, err)
}

func runClose(ctx context.Context, l *link, call *service.Call, a *cursorArgs) (any, error) {
	se := l.find(call, a.Cursor)
	if se == nil || se.cursor == nil {
		return nil, nil
	}
	if !se.cursor.gate.enter(ctx) {
		return nil, connector.Stopped(ctx, l.name)
	}
	defer se.cursor.gate.leave()
	se.cursor.close(ctx)
	return nil, nil
}

// batch writes {"cursor": id | null, "rows": […]}.
func (c *cursor) batch(rows []byte, more bool) json.RawMessage {
	id := "null"
	if more {
		id = `"` + c.id + `"`
	}
	b := append(make([]byte, 0, len(rows)+len(id)+20), `{"cursor":`+id+`,"rows":`...)
	return append(append(b, rows...), '}')
}
