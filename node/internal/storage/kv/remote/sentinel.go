package remote

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gomodule/redigo/redis"

	"signalbox.internal/odb/backoff"
)

const (
	// sentinelHedgeDelay is how long to wait for a Sentinel's response before also querying the
	// next Sentinel.
	sentinelHedgeDelay = 200 * time.Millisecond
	// maxFailoverPause limits how long new connections wait for a failover, in case no Sentinel
	// announces its end.
	maxFailoverPause = 10 * time.Second
)

// The events that Sentinel publishes during a failover. It selects a replica just before promoting it, but
// demotes the old master only about ten seconds later. Writes to the old master in between are lost.
const (
	eventSelected = "+selected-slave"
	eventPromoted = "+promoted-slave"
	eventSwitched = "+switch-master"
	eventAborted  = "-failover-abort-slave-timeout"
)

// sentinels finds the current master through Redis Sentinel and tracks failovers.
type sentinels struct {
	options    Options
	onFailover func() // called when open connections must not be used any more

	mu          sync.Mutex
	order       []string           // of the Sentinels; the last one that responded is first
	master      string             // the last address reported
	dialAllowed <-chan struct{}    // closed unless a replica is being promoted
	resume      context.CancelFunc // closes dialAllowed
}

func newSentinels(o Options) *sentinels {
	open := make(chan struct{})
	close(open)
	return &sentinels{options: o, order: slices.Clone(o.Addresses), dialAllowed: open, resume: func() {}}
}

// dial connects to the current master. During a failover it waits for the new master.
func (s *sentinels) dial(ctx context.Context) (redis.Conn, error) {
	s.mu.Lock()
	dialAllowed := s.dialAllowed
	s.mu.Unlock()
	select {
	case <-dialAllowed:
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for the failover of %s: %w", s.options.Master, ctx.Err())
	}
	address, sentinel, err := s.resolve(ctx)
	if err != nil {
		return nil, err
	}
	conn, err := s.dialMaster(ctx, address)
	if err != nil { // this Sentinel may be out of date
		s.mu.Lock()
		defer s.mu.Unlock()
		s.order = append(s.orderWithout(sentinel), sentinel)
	}
	return conn, err
}

// dialMaster connects to address and verifies with ROLE that the server is still the master.
func (s *sentinels) dialMaster(ctx context.Context, address string) (redis.Conn, error) {
	conn, err := s.options.dial(ctx, address)
	if err != nil {
		return nil, err
	}
	role, err := redis.Values(redis.DoContext(conn, ctx, "ROLE"))
	if err == nil && (len(role) == 0 || convertReply(role[0]) != "master") {
		err = errors.New("it is no longer the master; the Sentinels will choose one")
	}
	if err != nil {
		return nil, errors.Join(connectError{address, err}, conn.Close())
	}
	return conn, nil
}

// orderWithout returns a copy of s.order, the Sentinels in query order, that omits the given
// Sentinel. The caller holds s.mu.
func (s *sentinels) orderWithout(sentinel string) []string {
	return slices.DeleteFunc(slices.Clone(s.order), func(a string) bool { return a == sentinel })
}

// resolve returns the master's address and the Sentinel that reported it. If the address has
// changed, it stops the reuse of connections to the previous master.
func (s *sentinels) resolve(ctx context.Context) (address, sentinel string, err error) {
	if address, sentinel, err = s.queryAll(ctx); err != nil {
		return "", "", err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.master != "" && s.master != address {
		s.onFailover()
	}
	s.master, s.order = address, slices.Insert(s.orderWithout(sentinel), 0, sentinel)
	return address, sentinel, nil
}

// queryAll asks the Sentinels for the master's address and returns the first successful response.
// It queries them in order, starting the next query when a query fails or after sentinelHedgeDelay.
func (s *sentinels) queryAll(ctx context.Context) (address, sentinel string, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s.mu.Lock()
	order := s.order
	s.mu.Unlock()
	type result struct {
		address, sentinel string
		err               error
	}
	results := make(chan result, len(order))
	var failed []error
	for asked := 0; len(failed) < len(order); {
		var next <-chan time.Time
		if asked < len(order) {
			go func(sentinel string) {
				address, err := s.query(ctx, sentinel)
				results <- result{address, sentinel, err}
			}(order[asked])
			asked, next = asked+1, time.After(sentinelHedgeDelay)
		}
		select {
		case <-next:
		case r := <-results:
			if r.err == nil {
				return r.address, r.sentinel, nil
			}
			failed = append(failed, fmt.Errorf("query the Sentinel at %s for the address of %s: %w", r.sentinel, s.options.Master, r.err))
		}
	}
	return "", "", errors.Join(failed...)
}

// connect opens a connection to one Sentinel.
func (s *sentinels) connect(ctx context.Context, sentinel string) (redis.Conn, error) {
	o := s.options
	return redis.DialContext(ctx, "tcp", sentinel, append(o.dialOptions(), redis.DialUsername(o.SentinelUser), redis.DialPassword(o.SentinelPassword))...)
}

// query asks one Sentinel for the master's address.
func (s *sentinels) query(ctx context.Context, sentinel string) (string, error) {
	conn, err := s.connect(ctx, sentinel)
	if err != nil {
		return "", err
	}
	defer conn.Close() //nolint:errcheck // the reply has been read
	hostPort, err := redis.Strings(redis.DoContext(conn, ctx, "SENTINEL", "get-master-addr-by-name", s.options.Master))
	switch {
	case errors.Is(err, redis.ErrNil) || err == nil && len(hostPort) != 2:
		return "", errors.New("it monitors no master of that name")
	case err != nil:
		return "", err
	}
	return net.JoinHostPort(hostPort[0], hostPort[1]), nil
}

// follow subscribes to the failover events of every Sentinel until ctx ends. All are needed,
// because only the Sentinel that leads a failover announces its start.
func (s *sentinels) follow(ctx context.Context) {
	var listeners sync.WaitGroup
	for _, sentinel := range s.options.Addresses {
		listeners.Go(func() {
			for ctx.Err() == nil {
				s.listen(ctx, sentinel)
				backoff.Sleep(ctx, probeInterval)
			}
		})
	}
	listeners.Wait()
}

// listen handles the failover events of one Sentinel until the connection fails. It also looks up the master
// once. If the Sentinel forbids SUBSCRIBE, listen returns after that lookup, so the caller's retry loop detects
// failovers by polling.
func (s *sentinels) listen(ctx context.Context, sentinel string) {
	conn, err := s.connect(ctx, sentinel)
	if err != nil {
		return
	}
	defer conn.Close() //nolint:errcheck // the subscription has ended
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	_, err = conn.Do("SUBSCRIBE", eventSelected, eventPromoted, eventSwitched, eventAborted)
	if conn.Err() != nil {
		return
	}
	_, _, _ = s.resolve(ctx) // detects a failover that happened while nothing listened
	for err == nil {
		switch m := (redis.PubSubConn{Conn: conn}).ReceiveWithTimeout(0).(type) { // TCP keepalive detects a dead peer
		case error:
			err = m
		case redis.Message:
			if slices.Contains(strings.Fields(string(m.Data)), s.options.Master) {
				s.handleEvent(ctx, sentinel, m.Channel)
			}
		}
	}
}

// handleEvent reacts to a failover event: it stops the reuse of open connections, and delays new
// connections while a replica is being promoted.
func (s *sentinels) handleEvent(ctx context.Context, sentinel, event string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.order = slices.Insert(s.orderWithout(sentinel), 0, sentinel) // it has the latest state
	if event == eventSelected {
		pause, resume := context.WithTimeout(ctx, maxFailoverPause)
		s.dialAllowed, s.resume = pause.Done(), resume
	} else {
		s.resume()
	}
	s.onFailover()
}
