package shared

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/storage/kv/remote"
)

// Messages between nodes, in addition to Redis commands.
const (
	cmdPosition = "SIGNALBOX.POSITION" // requests the replica's position
	// cmdReplicate starts replication. Its argument is the follower's memory limit.
	cmdReplicate = "SIGNALBOX.COPY"
	// replicateAccepted is the primary's reply to cmdReplicate, after which the snapshot follows.
	replicateAccepted = "+COPY\r\n"
	// inSyncFlag is appended to cmdPosition and cmdReplicate. The previous release requires it.
	inSyncFlag = "INSYNC"
)

// maxBatch is how many pipelined commands share one wait for acknowledgements.
const maxBatch = 1000

// notPrimaryReply is the error reply of a node that is not the primary.
const notPrimaryReply = embedded.Error(remote.CodeNotPrimary + " this node is not serving the data")

// recheckInterval is how often a connected node's membership is verified. It is also the timeout
// for executing a batch and for writing its replies.
const recheckInterval = 5 * time.Second

// Service returns the handler for other nodes' connections to the control port.
func (s *Shared) Service() peer.Service {
	return peer.Service{Protocols: []string{cluster.RedisProtocol}, Serve: s.serve}
}

// serve handles another node's commands until its connection closes.
func (s *Shared) serve(conn *tls.Conn) {
	defer conn.Close() //nolint:errcheck // nothing is left to send
	id, err := s.cfg.Trust.Check(conn.ConnectionState())
	if err != nil || !s.inbound.add(conn) {
		return
	}
	defer s.inbound.remove(conn)
	from, checked := bufio.NewReaderSize(conn, 16<<10), time.Now()
	for {
		batch, err := readBatch(from)
		if err != nil {
			return
		}
		if time.Since(checked) > recheckInterval {
			if _, member := s.cfg.Nodes.View(id); !member {
				return
			}
			checked = time.Now()
		}
		if command := batch[0]; command[0] == cmdReplicate {
			s.serveFollower(embedded.Replica{Node: id, Memory: memoryLimit(command), Conn: conn})
			return
		}
		replies, err := s.handleBatch(batch)
		if err != nil {
			return // to the caller, a closed connection is an unknown outcome
		}
		var response []byte
		for _, reply := range replies {
			response = appendReply(response, reply)
		}
		if err := conn.SetWriteDeadline(time.Now().Add(recheckInterval)); err != nil {
			return
		}
		if _, err := conn.Write(response); err != nil {
			return
		}
	}
}

// readBatch reads one command and any pipelined commands that are already buffered, up to maxBatch
// in total.
func readBatch(from *bufio.Reader) (batch [][]string, err error) {
	for len(batch) == 0 || from.Buffered() > 0 && len(batch) < maxBatch {
		command, err := readCommand(from)
		if err != nil {
			return nil, err
		}
		batch = append(batch, command)
	}
	return batch, nil
}

// handleBatch runs pipelined commands from another node. It returns one reply per command, or an error if
// their outcome is unknown. PING and cmdPosition are handled only as single-command batches.
func (s *Shared) handleBatch(batch [][]string) ([]any, error) {
	switch name := batch[0][0]; {
	case name == cmdPosition && len(batch) == 1:
		return []any{s.statusReply()}, nil
	case !s.IsPrimary():
	case name == "PING" && len(batch) == 1:
		return []any{"PONG"}, nil
	default:
		ctx, cancel := context.WithTimeout(context.Background(), recheckInterval)
		defer cancel()
		if replies, err := s.route(ctx, batch); !errors.Is(err, remote.ErrUnavailable) {
			return replies, err
		}
	}
	return slices.Repeat([]any{notPrimaryReply}, len(batch)), nil
}

// IsPrimary reports whether this node is the primary, which serves the embedded Redis.
func (s *Shared) IsPrimary() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.isPrimary
}

// serveFollower streams the data to a follower until its connection closes.
func (s *Shared) serveFollower(follower embedded.Replica) {
	s.mu.RLock()
	isPrimary, primaryCtx := s.isPrimary, s.primaryCtx
	s.mu.RUnlock()
	if !isPrimary {
		_, _ = follower.Conn.Write(appendReply(nil, notPrimaryReply))
		return
	}
	defer context.AfterFunc(primaryCtx, func() { _ = follower.Conn.Close() })() // acknowledgements must not outlive this promotion
	if _, err := follower.Conn.Write([]byte(replicateAccepted)); err != nil {
		return
	}
	if err := s.cfg.Data.Replicate(primaryCtx, follower); err != nil {
		s.log.Debug("embedded Redis follower disconnected", "node", follower.Node, "error", err)
	}
}

// memoryLimit returns the follower's memory limit from a cmdReplicate command; 0 means unlimited.
func memoryLimit(command []string) int64 {
	if len(command) < 2 {
		return 0
	}
	n, _ := strconv.ParseInt(command[1], 10, 64) //nolint:errcheck // an invalid number means no limit
	return n
}

// keys executes remote.CmdKeys. The reply is the next cursor and a page of keys.
func (s *Shared) keys(prefix, after, limit string) any {
	size, err := strconv.Atoi(limit)
	if err != nil || size < 1 {
		return embedded.Error(fmt.Sprintf("ERR the limit is %q; at least 1 is required", limit))
	}
	found := s.cfg.Data.Keys(prefix, after, size)
	next := ""
	if len(found) == size {
		next = found[size-1]
	}
	all := make([]any, len(found))
	for i, key := range found {
		all[i] = key
	}
	return []any{next, all}
}

// Keys is like [remote.Single.Keys], but lists the keys in order.
func (s *Shared) Keys(ctx context.Context, prefix, after string, limit int) (keys []string, next string, err error) {
	replies, err := s.Do(ctx, []string{remote.CmdKeys, prefix, after, strconv.Itoa(limit)})
	if err != nil {
		return nil, "", err
	}
	return remote.ParsePage(replies[0])
}

// connSet tracks the inbound connections of other nodes.
type connSet struct {
	mu     sync.Mutex
	conns  map[net.Conn]bool
	closed bool
}

// add tracks conn. It returns false if the set has been closed.
func (c *connSet) add(conn net.Conn) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return false
	}
	if c.conns == nil {
		c.conns = map[net.Conn]bool{}
	}
	c.conns[conn] = true
	return true
}

func (c *connSet) remove(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.conns, conn)
}

func (c *connSet) isEmpty() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.conns) == 0
}

// closeAll closes all connections and rejects new ones.
func (c *connSet) closeAll() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	for conn := range c.conns {
		_ = conn.Close()
	}
}
