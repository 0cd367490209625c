package remote

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/gomodule/redigo/redis"
	"github.com/mna/redisc"
)

// Cluster is a client of a Redis Cluster. It is safe for concurrent use.
type Cluster struct {
	options Options
	nodes   atomic.Pointer[redisc.Cluster]
	layout  atomic.Pointer[layout]
	health
}

// layout is the topology of a Redis Cluster, as of the last refresh of its slot map.
type layout struct {
	addresses []string   // of masters and replicas
	masters   []string   // sorted
	probes    [][]string // health check commands, for every master
}

const (
	// maxAttempts limits how often a command is sent while its key migrates between nodes. A node
	// that redirects a command has not executed it.
	maxAttempts = 5
	// tryAgainDelay is the pause before a command is retried after a TRYAGAIN error.
	tryAgainDelay = 50 * time.Millisecond
)

// NewCluster returns a client that has not connected yet.
func NewCluster(o Options) *Cluster {
	c := &Cluster{options: o, health: newHealth()}
	c.layout.Store(&layout{})
	c.nodes.Store(c.newClusterClient())
	return c
}

// newClusterClient returns a redisc client whose seed nodes are the configured addresses and the
// addresses in the last known layout.
func (c *Cluster) newClusterClient() *redisc.Cluster {
	return &redisc.Cluster{
		StartupNodes: slices.Concat(c.options.Addresses, c.layout.Load().addresses), PoolWaitTime: callTimeout,
		CreatePool: func(address string, _ ...redis.DialOption) (*redis.Pool, error) {
			return newPool(func(ctx context.Context) (redis.Conn, error) { return c.options.dial(ctx, address) }), nil
		},
		LayoutRefresh: func(_, slots [redisc.HashSlots][]string) { c.layout.Store(newLayout(c.options.Prefix, slots[:])) },
	}
}

// newLayout builds a layout from a slot map. Each element of slots lists the addresses that serve
// one slot, starting with the master.
func newLayout(prefix string, slots [][]string) *layout {
	all, unprobed := map[string]bool{}, map[string]bool{}
	for slot, nodes := range slots {
		if slot > 0 && slices.Equal(nodes, slots[slot-1]) {
			continue
		}
		for i, address := range nodes {
			all[address] = true
			if i == 0 {
				unprobed[address] = true
			}
		}
	}
	l := &layout{addresses: slices.Collect(maps.Keys(all)), masters: slices.Sorted(maps.Keys(unprobed))}
	for tag := 0; len(unprobed) > 0 && tag < 8*len(slots); tag++ {
		key := probeKey(prefix, strconv.Itoa(tag))
		if nodes := slots[redisc.Slot(key)]; len(nodes) > 0 && unprobed[nodes[0]] {
			delete(unprobed, nodes[0])
			l.probes = append(l.probes, probeCommands(key)...)
		}
	}
	return l
}

// Run probes the Cluster while it is idle or unhealthy. When ctx ends, it closes the connections.
func (c *Cluster) Run(ctx context.Context) error {
	c.watch(ctx, func(context.Context) error { return c.check(ctx) }) //nolint:contextcheck // the library ignores deadlines; connections have timeouts
	return c.nodes.Load().Close()
}

// check refreshes the layout and probes every master.
func (c *Cluster) check(ctx context.Context) error {
	if c.nodes.Load().Refresh() != nil { //nolint:contextcheck // as above
		// The library asks only the masters that it knew last, so it never finds a promoted replica.
		fresh := c.newClusterClient()           //nolint:contextcheck // as above
		if err := fresh.Refresh(); err != nil { //nolint:contextcheck // as above
			return errors.Join(err, fresh.Close())
		}
		_ = c.nodes.Swap(fresh).Close()
	}
	for _, command := range c.layout.Load().probes {
		reply, _, err := c.doOne(ctx, command)
		if err != nil {
			return degradedError{err} // the other shards may work
		}
		if err := probeError(reply); err != nil {
			return err
		}
	}
	return nil
}

// Do runs commands sequentially, each on the node that owns its key. Replies have the same types as
// in [Single.Do].
func (c *Cluster) Do(ctx context.Context, commands ...[]string) ([]any, error) {
	if err := c.unavailableError(); err != nil {
		return nil, err
	}
	replies := make([]any, len(commands))
	for i, command := range commands {
		reply, sent, err := c.doOne(ctx, command)
		if err == nil {
			err = rejectionError(reply)
		}
		c.observe(ctx, err)
		switch {
		case err == nil:
			replies[i] = reply
		case sent && reply == nil:
			return nil, lostReplyError(commands[:i+1], err)
		default:
			return nil, lostReplyError(commands[:i], err)
		}
	}
	return replies, nil
}

// doOne runs one command. If err is not nil, sent reports whether the command may have reached a
// Redis node.
func (c *Cluster) doOne(ctx context.Context, command []string) (reply any, sent bool, err error) {
	if err := ctx.Err(); err != nil {
		return nil, false, err
	}
	conn := c.nodes.Load().Get()
	defer conn.Close() //nolint:errcheck // the next call detects a broken connection
	if err := redisc.BindConn(conn, keyOf(command)); err != nil {
		return nil, false, err
	}
	retrying, err := redisc.RetryConn(conn, maxAttempts, tryAgainDelay)
	if err != nil {
		return nil, false, err
	}
	reply, err = retrying.Do(command[0], redis.Args{}.AddFlat(command[1:])...)
	if errors.As(err, new(connectError)) { // redirected to a node that is down
		return nil, false, err
	}
	if text, ok := errors.AsType[redis.Error](err); ok {
		reply, err = text, nil
	}
	return convertReply(reply), true, err
}

// keyOf returns the key of a command, which may be an EVAL.
func keyOf(command []string) string {
	if command[0] == "EVAL" {
		return command[3]
	}
	return command[1]
}
