package shared

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/storage/kv/remote"
)

const (
	connectTimeout = 2 * time.Second
	tryTooLarge    = time.Minute // after a copy that was larger than this node may hold
)

// dial connects to the data of another node.
func (s *Shared) dial(ctx context.Context, v member.View) (net.Conn, error) {
	d := tls.Dialer{NetDialer: &net.Dialer{Timeout: connectTimeout}, Config: s.cfg.Trust.ClientTLS(v.ID, cluster.RedisProtocol)}
	conn, err := d.DialContext(ctx, "tcp", v.Control)
	if err != nil {
		return nil, fmt.Errorf("connect to the Redis of %s: %w", v.Name, err)
	}
	return conn, nil
}

// far is the node that has the data, when it is another one.
type far struct {
	*remote.Single
	id, name, control string
	end               context.CancelFunc
}

// line is the connection by which this node follows another.
type line struct {
	net.Conn
	to string // the node's ID
}

// holder returns the other node that has the data.
func (s *Shared) holder() (member.View, bool) {
	seen := s.keeper.Seen()
	name := seen.Holder[:max(0, strings.LastIndexByte(seen.Holder, ' '))]
	if seen.Left <= 0 && s.relied() {
		return s.reliance.Load().view, true
	}
	if seen.Mine || seen.Left <= 0 || name == s.cfg.Node {
		return member.View{}, false
	}
	return s.cfg.Nodes.View(name)
}

// find keeps the way to the node that has the data, until ctx ends.
func (s *Shared) find(ctx context.Context) error {
	var ways sync.WaitGroup
	defer ways.Wait()
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		v, there := s.holder()
		if l := s.line.Load(); l != nil && there && l.to != v.ID {
			_ = l.Close() // the previous holder may be frozen, and the new one waits for this node
		}
		now := s.far.Load()
		if now != nil && (!there || now.id != v.ID || now.control != v.Control) {
			s.far.Store(nil)
			now.end()
			now = nil
		}
		if now == nil && there && v.Control != "" {
			way, end := context.WithCancel(ctx)
			to := &far{id: v.ID, name: v.Name, control: v.Control, end: end, Single: remote.NewMember(func(ctx context.Context) (net.Conn, error) { return s.dial(ctx, v) })}
			ways.Go(func() { _ = to.Run(way) })
			s.far.Store(to)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// follow keeps a copy of the data of whoever has them, until ctx ends.
func (s *Shared) follow(ctx context.Context) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		if v, there := s.holder(); there {
			err := s.copyOf(ctx, v)
			if err != nil && ctx.Err() == nil {
				s.log.DebugContext(ctx, "embedded Redis replication interrupted", "holder", v.Name, "error", err)
			}
			pause := lookEvery
			if errors.Is(err, embedded.ErrTooLarge) {
				s.log.WarnContext(ctx, "cannot replicate embedded Redis to this node", "holder", v.Name, "error", err)
				pause = tryTooLarge
			}
			tick.Reset(pause)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

func (s *Shared) copyOf(ctx context.Context, v member.View) error {
	if !s.busy.TryLock() { // this node is about to have them
		return nil
	}
	defer s.busy.Unlock()
	conn, err := s.dial(ctx, v)
	if err != nil {
		return err
	}
	defer conn.Close() //nolint:errcheck // it is at its end
	s.line.Store(&line{conn, v.ID})
	defer s.line.Store(nil)
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	ask := appendReply(nil, []any{copyData, strconv.FormatInt(s.cfg.Data.Size().Most, 10), honoursSet}) // an array of texts, as a command is
	if _, err := conn.Write(ask); err != nil {
		return err
	}
	from := bufio.NewReaderSize(conn, 64<<10)
	if reply, err := from.ReadString('\n'); err != nil || reply != copyBegins {
		return errors.Join(fmt.Errorf("unexpected response %q", strings.TrimSpace(reply)), err)
	}
	return s.cfg.Data.Follow(conn, from, func(relied bool) {
		now := time.Now()
		s.level.Store(now.UnixNano())
		s.live.Store(true)
		if relied {
			s.reliance.Store(&leader{v, now})
		} else {
			s.reliance.Store(nil)
		}
	})
}

// cut ends the connection by which this node follows.
func (s *Shared) cut() {
	if l := s.line.Load(); l != nil {
		_ = l.Close()
	}
}
