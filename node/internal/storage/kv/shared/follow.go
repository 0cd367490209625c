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
	connectTimeout     = 2 * time.Second
	tooLargeRetryDelay = time.Minute // wait before replicating again if the data exceeded this node's memory limit
)

// dial connects to the embedded Redis of another node.
func (s *Shared) dial(ctx context.Context, v member.View) (net.Conn, error) {
	d := tls.Dialer{NetDialer: &net.Dialer{Timeout: connectTimeout}, Config: s.cfg.Trust.ClientTLS(v.ID, cluster.RedisProtocol)}
	conn, err := d.DialContext(ctx, "tcp", v.Control)
	if err != nil {
		return nil, fmt.Errorf("connect to the Redis of %s: %w", v.Name, err)
	}
	return conn, nil
}

// primaryClient sends commands to the primary when that is another node.
type primaryClient struct {
	*remote.Single
	id, name, controlAddr string
	cancel                context.CancelFunc
}

// replicationConn is the connection on which this node replicates from the primary.
type replicationConn struct {
	net.Conn
	primaryID string
}

// primaryNode returns the node that is the primary. The bool is false if there is no primary or if this
// node is the primary.
func (s *Shared) primaryNode() (member.View, bool) {
	seen := s.elector.Seen()
	name := seen.Holder[:max(0, strings.LastIndexByte(seen.Holder, ' '))]
	if seen.Left <= 0 && s.hasActivePromise() {
		return s.promise.Load().primary, true
	}
	if seen.Mine || seen.Left <= 0 || name == s.cfg.Node {
		return member.View{}, false
	}
	return s.cfg.Nodes.View(name)
}

// trackPrimary keeps s.client connected to the current primary until ctx ends.
func (s *Shared) trackPrimary(ctx context.Context) error {
	var wg sync.WaitGroup
	defer wg.Wait()
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		v, found := s.primaryNode()
		if conn := s.upstream.Load(); conn != nil && found && conn.primaryID != v.ID {
			_ = conn.Close() // the previous primary may be frozen, and the new one waits for this node
		}
		client := s.client.Load()
		if client != nil && (!found || client.id != v.ID || client.controlAddr != v.Control) {
			s.client.Store(nil)
			client.cancel()
			client = nil
		}
		if client == nil && found && v.Control != "" {
			clientCtx, cancel := context.WithCancel(ctx)
			next := &primaryClient{id: v.ID, name: v.Name, controlAddr: v.Control, cancel: cancel, Single: remote.NewNodeClient(func(ctx context.Context) (net.Conn, error) { return s.dial(ctx, v) })}
			wg.Go(func() { _ = next.Run(clientCtx) })
			s.client.Store(next)
			s.vacantSince.Store(nil)
		}
		if s.vacantSince.Load() != nil && s.mayWaitForSuccessor() {
			s.elector.Hint() // calls are waiting
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// follow replicates from the current primary until ctx ends.
func (s *Shared) follow(ctx context.Context) error {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		if v, found := s.primaryNode(); found && !s.handedOver.Load() {
			err := s.replicateFrom(ctx, v)
			if err != nil && ctx.Err() == nil {
				s.log.DebugContext(ctx, "embedded Redis replication interrupted", "holder", v.Name, "error", err)
			}
			pause := pollInterval
			if errors.Is(err, embedded.ErrTooLarge) {
				s.log.WarnContext(ctx, "cannot replicate embedded Redis to this node", "holder", v.Name, "error", err)
				pause = tooLargeRetryDelay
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

// replicateFrom replicates from node v until the connection fails or ctx ends. It returns
// immediately if this node is the primary or is being promoted.
func (s *Shared) replicateFrom(ctx context.Context, v member.View) error {
	if !s.roleMu.TryLock() { // this node is becoming the primary
		return nil
	}
	defer s.roleMu.Unlock()
	conn, err := s.dial(ctx, v)
	if err != nil {
		return err
	}
	defer conn.Close() //nolint:errcheck // replication has ended
	s.upstream.Store(&replicationConn{conn, v.ID})
	defer s.upstream.Store(nil)
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	request := appendReply(nil, []any{cmdReplicate, strconv.FormatInt(s.cfg.Data.Size().Limit, 10), inSyncFlag}) // a command is an array of strings
	if _, err := conn.Write(request); err != nil {
		return err
	}
	from := bufio.NewReaderSize(conn, 64<<10)
	if reply, err := from.ReadString('\n'); err != nil || reply != replicateAccepted {
		return errors.Join(fmt.Errorf("unexpected response %q", strings.TrimSpace(reply)), err)
	}
	return s.cfg.Data.Follow(conn, from, func(promiseRequested bool) {
		now := time.Now()
		s.lastInSync.Store(now.UnixNano())
		s.syncedSinceStart.Store(true)
		if promiseRequested {
			s.promise.Store(&promise{v, now})
		} else {
			s.promise.Store(nil)
		}
	})
}

// disconnect closes the replication connection, if there is one.
func (s *Shared) disconnect() {
	if conn := s.upstream.Load(); conn != nil {
		_ = conn.Close()
	}
}
