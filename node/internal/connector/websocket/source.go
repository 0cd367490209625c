package websocket

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	ws "github.com/coder/websocket"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/odb"
)

// source reads one connection into the inbox of a channel.
type source struct {
	link    *link
	channel string // ID
	conn    *conn
	inbox   *inbox
	opened  time.Time

	progress atomic.Int64 // changes whenever a message is read or has been stored; odd in between
	closing  chan struct{}
	ended    chan struct{}
	err      error // why it ended

	heartbeats sync.WaitGroup
}

// SingleConsumer implements [connector.Singleton]: a server would send each message to every node.
func (*link) SingleConsumer(*odb.ChannelSpec) bool { return true }

// Receive implements [connector.Receiver].
func (l *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	inbox := l.claimInbox(channel.ID, channel.Name)
	c, err := l.dial(ctx)
	if text := channel.S.WebSocket.Subscribe; err == nil && text != "" {
		if err = c.Write(ctx, ws.MessageText, []byte(text)); err != nil {
			_ = c.CloseNow()
			err = fmt.Errorf("send the subscribe message: %w", err)
		}
	}
	if err != nil {
		l.releaseInbox(channel.ID, inbox)
		return nil, err
	}
	s := &source{link: l, channel: channel.ID, conn: c, inbox: inbox, opened: time.Now(), closing: make(chan struct{}), ended: make(chan struct{})}
	rules := &channel.S.WebSocket
	go s.read(int64(channel.S.MaxBody), rules.HeartbeatReply) //nolint:contextcheck // it reads until the connection is closed
	if rules.Heartbeat != "" {
		s.heartbeats.Go(func() { s.sendHeartbeats(context.WithoutCancel(ctx), rules) })
	}
	return s, nil
}

// sendHeartbeats runs until the connection ends, which the reader reports.
func (s *source) sendHeartbeats(ctx context.Context, rules *odb.WebSocketSource) {
	for {
		select {
		case <-s.ended:
			return
		case <-time.After(rules.HeartbeatEvery.Std()):
		}
		if s.conn.Write(ctx, ws.MessageText, []byte(rules.Heartbeat)) != nil {
			return
		}
	}
}

// read fills the inbox with all messages except the text ignored.
func (s *source) read(maxBody int64, ignored string) {
	defer close(s.ended)
	prefix := odb.NewID() + "-"
	for n := 1; ; n++ {
		m, err := s.conn.read(broker.ReadLimit(maxBody))
		if err != nil {
			s.err = err
			s.recordDrop()
			return
		}
		if ignored != "" && !m.binary && string(m.data) == ignored {
			continue
		}
		s.progress.Add(1)
		d := connector.Delivery{ID: prefix + strconv.Itoa(n), Time: time.Now(), Meta: map[string]any{"websocket": map[string]any{"binary": m.binary}}}
		broker.SetBody(&d, m.data, maxBody)
		for full := s.inbox.add(d); full; full = s.inbox.full() {
			select {
			case <-s.inbox.room:
			case <-s.closing:
				s.err = errors.New("the source is closed")
				return
			}
		}
		s.progress.Add(1)
	}
}

// Next implements [connector.Source]. It delivers what was received before it reports a lost connection.
func (s *source) Next(ctx context.Context) (*connector.Delivery, error) {
	for ended := false; ctx.Err() == nil; {
		if d := s.inbox.next(); d != nil {
			return d, nil
		}
		if ended {
			return nil, s.err
		}
		select {
		case <-s.inbox.arrived:
		case <-s.ended:
			ended = true
		case <-ctx.Done():
		}
	}
	return nil, ctx.Err()
}

// Probe implements [connector.Prober]. A pong queues behind unread messages, so it is not required
// while messages arrive or the inbox is full.
func (s *source) Probe(ctx context.Context) error {
	before := s.progress.Load()
	var err error
	if before%2 == 0 {
		err = s.conn.Ping(ctx)
	}
	select {
	case <-s.ended:
		return s.err
	default:
	}
	if err != nil && s.progress.Load() == before {
		return errors.New("the server did not respond to a ping")
	}
	return nil
}

// Backlog implements [connector.Measurer].
func (s *source) Backlog(context.Context) (connector.Backlog, error) { return s.inbox.backlog(), nil }

// Close implements [connector.Source].
func (s *source) Close() error {
	close(s.closing)
	s.conn.shut()
	<-s.ended
	s.heartbeats.Wait()
	s.link.releaseInbox(s.channel, s.inbox)
	return nil
}
