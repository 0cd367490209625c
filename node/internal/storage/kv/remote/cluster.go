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

// Cluster speaks to a Redis Cluster. Any number of goroutines may use it.
type Cluster struct {
	options Options
	nodes   atomic.Pointer[redisc.Cluster]
	layout  atomic.Pointer[layout]
	health
}

// layout is what the last refresh reported.
type layout struct {
	addresses []string   // of masters and replicas
	masters   []string   // sorted
	probes    [][]string // for every master
}

const (
	// mostHops is how often a command may be sent on while keys move between nodes; none of
	// those that sent it on has done it.
	mostHops  = 5
	hopsPause = 50 * time.Millisecond
)

// NewCluster returns one that has no connection yet.
func NewCluster(o Options) *Cluster {
	c := &Cluster{options: o, health: newHealth()}
	c.layout.Store(&layout{})
	c.nodes.Store(c.newNodes())
	return c
}

// newNodes returns a client that starts from the configured addresses and the last known ones.
func (c *Cluster) newNodes() *redisc.Cluster {
	return &redisc.Cluster{
		StartupNodes: slices.Concat(c.options.Addresses, c.layout.Load().addresses), PoolWaitTime: patience,
		CreatePool: func(address string, _ ...redis.DialOption) (*redis.Pool, error) {
			return newPool(func(ctx context.Context) (redis.Conn, error) { return c.options.dial(ctx, address) }), nil
		},
		LayoutRefresh: func(_, slots [redisc.HashSlots][]string) { c.layout.Store(newLayout(c.options.Prefix, slots[:])) },
	}
}

// newLayout takes the addresses of each slot, the master's first.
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
			l.probes = append(l.probes, probes(key)...)
		}
	}
	return l
}

// Run asks the Cluster how it is while nobody uses it, until ctx ends. Then it ends the
// connections.
func (c *Cluster) Run(ctx context.Context) error {
	c.watch(ctx, func(context.Context) error { return c.check(ctx) }) //nolint:contextcheck // the library ignores deadlines; connections have timeouts
	return c.nodes.Load().Close()
}

// check refreshes the layout and probes every master.
func (c *Cluster) check(ctx context.Context) error {
	if c.nodes.Load().Refresh() != nil { //nolint:contextcheck // as above
		// The library asks only the masters that it knew last, so it never finds a promoted replica.
		fresh := c.newNodes()                   //nolint:contextcheck // as above
		if err := fresh.Refresh(); err != nil { //nolint:contextcheck // as above
			return errors.Join(err, fresh.Close())
		}
		_ = c.nodes.Swap(fresh).Close()
	}
	for _, command := range c.layout.Load().probes {
		reply, _, err := c.one(ctx, command)
		if err != nil {
			return degradedError{err} // the other shards may work
		}
		if err := probeResult(reply); err != nil {
			return err
		}
	}
	return nil
}

// Do does commands one after the other, each on the node that has its key. Replies are like
// those of [Single.Do].
func (c *Cluster) Do(ctx context.Context, commands ...[]string) ([]any, error) {
	if err := c.away(); err != nil {
		return nil, err
	}
	replies := make([]any, len(commands))
	for i, command := range commands {
		reply, sent, err := c.one(ctx, command)
		if err == nil {
			err = rejection(reply)
		}
		c.note(ctx, err)
		switch {
		case err == nil:
			replies[i] = reply
		case sent && reply == nil:
			return nil, lost(commands[:i+1], err)
		default:
			return nil, lost(commands[:i], err)
		}
	}
	return replies, nil
}

// one runs a command. With an error, sent reports whether it may have reached its node.
func (c *Cluster) one(ctx context.Context, command []string) (reply any, sent bool, err error) {
	if err := ctx.Err(); err != nil {
		return nil, false, err
	}
	conn := c.nodes.Load().Get()
	defer conn.Close() //nolint:errcheck // what is wrong with it, the next call finds out
	if err := redisc.BindConn(conn, keyOf(command)); err != nil {
		return nil, false, err
	}
	following, err := redisc.RetryConn(conn, mostHops, hopsPause)
	if err != nil {
		return nil, false, err
	}
	reply, err = following.Do(command[0], redis.Args{}.AddFlat(command[1:])...)
	if errors.As(err, new(connectError)) { // redirected to a node that is down
		return nil, false, err
	}
	if text, is := errors.AsType[redis.Error](err); is {
		reply, err = text, nil
	}
	return plain(reply), true, err
}

// keyOf returns the key of a command, or of a script.
func keyOf(command []string) string {
	if command[0] == "EVAL" {
		return command[3]
	}
	return command[1]
}
