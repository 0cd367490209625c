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

// What nodes say to each other beside commands of Redis.
const (
	position   = "SIGNALBOX.POSITION" // how new the copy is
	copyData   = "SIGNALBOX.COPY"     // and how many bytes the other one may hold; from now on the connection has records
	copyBegins = "+COPY\r\n"
	// honoursSet is the last argument of both commands from a version that honours the in-sync
	// set. Earlier versions ignore it.
	honoursSet = "INSYNC"
)

// maxBatch is how many pipelined commands share one wait for acknowledgements.
const maxBatch = 1000

// errAway is the reply of a node that is not the holder.
const errAway = embedded.Error(remote.Away + " this node is not serving the data")

// recheck is how often it is looked whether who is connected is still a member.
const recheck = 5 * time.Second

// Service answers the other nodes at the control port.
func (s *Shared) Service() peer.Service {
	return peer.Service{Protocols: []string{cluster.RedisProtocol}, Serve: s.serve}
}

// serve answers another node until its connection ends.
func (s *Shared) serve(conn *tls.Conn) {
	defer conn.Close() //nolint:errcheck // it is at its end
	id, err := s.cfg.Trust.Check(conn.ConnectionState())
	if err != nil || !s.callers.add(conn) {
		return
	}
	defer s.callers.remove(conn)
	from, checked := bufio.NewReaderSize(conn, 16<<10), time.Now()
	for {
		batch, err := readBatch(from)
		if err != nil {
			return
		}
		if time.Since(checked) > recheck {
			if _, member := s.cfg.Nodes.View(id); !member {
				return
			}
			checked = time.Now()
		}
		if command := batch[0]; command[0] == copyData {
			s.give(embedded.Copier{Node: id, Memory: memoryOf(command), Conn: conn}, slices.Contains(command, honoursSet))
			return
		}
		replies, err := s.answer(batch)
		if err != nil {
			return // to the caller, a closed connection is an unknown outcome
		}
		var answer []byte
		for _, reply := range replies {
			answer = appendReply(answer, reply)
		}
		if err := conn.SetWriteDeadline(time.Now().Add(recheck)); err != nil {
			return
		}
		if _, err := conn.Write(answer); err != nil {
			return
		}
	}
}

// readBatch reads a command and those that were sent with it.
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

// answer returns a reply for each command, or an error if their outcome is unknown. PING and
// position are never pipelined.
func (s *Shared) answer(batch [][]string) ([]any, error) {
	switch name := batch[0][0]; {
	case name == position && len(batch) == 1:
		return []any{s.describe(batch[0])}, nil
	case !s.Holds():
	case name == "PING" && len(batch) == 1:
		return []any{"PONG"}, nil
	default:
		ctx, cancel := context.WithTimeout(context.Background(), recheck)
		defer cancel()
		if replies, err := s.route(ctx, batch); !errors.Is(err, remote.ErrAway) {
			return replies, err
		}
	}
	return slices.Repeat([]any{errAway}, len(batch)), nil
}

// Holds reports whether this node has the data.
func (s *Shared) Holds() bool {
	s.gate.RLock()
	defer s.gate.RUnlock()
	return s.holds
}

// give has another node follow until its connection ends.
func (s *Shared) give(to embedded.Copier, honours bool) {
	s.gate.RLock()
	holds, reign := s.holds, s.reign
	s.gate.RUnlock()
	if !holds {
		_, _ = to.Conn.Write(appendReply(nil, errAway))
		return
	}
	s.honours.Store(to.Node, honours)
	defer context.AfterFunc(reign, func() { _ = to.Conn.Close() })() // no acknowledgement may reach a later reign
	if _, err := to.Conn.Write([]byte(copyBegins)); err != nil {
		return
	}
	if err := s.cfg.Data.Copy(reign, to); err != nil {
		s.log.Debug("embedded Redis follower disconnected", "node", to.Node, "error", err)
	}
}

// memoryOf tells how much a node may hold that wants a copy.
func memoryOf(command []string) int64 {
	if len(command) < 2 {
		return 0
	}
	n, _ := strconv.ParseInt(command[1], 10, 64) //nolint:errcheck // what is no number is no bound
	return n
}

// keys answers remote.KeysFrom: keys, and what to give as after for more.
func (s *Shared) keys(prefix, after, limit string) any {
	most, err := strconv.Atoi(limit)
	if err != nil || most < 1 {
		return embedded.Error(fmt.Sprintf("ERR the limit is %q; at least 1 is required", limit))
	}
	found := s.cfg.Data.Keys(prefix, after, most)
	next := ""
	if len(found) == most {
		next = found[most-1]
	}
	all := make([]any, len(found))
	for i, key := range found {
		all[i] = key
	}
	return []any{next, all}
}

// Keys returns keys in their order, as [remote.Single.Keys] does.
func (s *Shared) Keys(ctx context.Context, prefix, after string, limit int) (keys []string, next string, err error) {
	replies, err := s.Do(ctx, []string{remote.KeysFrom, prefix, after, strconv.Itoa(limit)})
	if err != nil {
		return nil, "", err
	}
	return remote.Page(replies[0])
}

// callers are the connections of other nodes.
type callers struct {
	mu    sync.Mutex
	all   map[net.Conn]bool
	ended bool
}

func (c *callers) add(conn net.Conn) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return false
	}
	if c.all == nil {
		c.all = map[net.Conn]bool{}
	}
	c.all[conn] = true
	return true
}

func (c *callers) remove(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.all, conn)
}

// end ends them all, and lets no more in.
func (c *callers) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = true
	for conn := range c.all {
		_ = conn.Close()
	}
}
