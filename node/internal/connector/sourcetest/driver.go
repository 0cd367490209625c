// Package sourcetest is the conformance suite for message sources. A protocol describes itself
// in a [Driver], and [Run] checks the delivery guarantees on clusters of one and two nodes.
//
// The nodes are child processes of the test binary, so they can be killed, and they run under
// the race detector if the test does. The test's package must be external (NAME_test) and call
// [Main] from its TestMain.
package sourcetest

import (
	"context"
	"testing"

	"signalbox.internal/node/admin/client"
)

// Spec is the spec of a definition, or an object in it.
type Spec = map[string]any

// Driver adapts a protocol to the suite.
type Driver struct {
	// NewQueue creates an empty queue, folder, table or mailbox for one scenario. It is called
	// concurrently.
	NewQueue func(t *testing.T, env Env) Queue

	// Full adds the long scenarios: 10,000 messages, and freezing and restarting Server. It also
	// repeats scenarios on one node. Set it to testkit.In(testkit.Chaos), which also selects the
	// test for that tier.
	Full bool
	// Partners runs the scenarios with a misbehaving partner without Full.
	Partners bool
	// Bulk is the number of messages in the bulk scenario without Full; 0 means 150.
	Bulk int
	// FullBulk is that number with Full; 0 means 10,000.
	FullBulk int
	// Server is the server of all queues; nil if there is none.
	Server Server
	// Settings are added to each node's node.toml.
	Settings map[string]string
	// Body extracts the published body from the service's input. Nil means that they are equal.
	Body func(input []byte) ([]byte, error)

	// NothingToForget says why the partner has no position or subscription of the channel that could
	// vanish. Without it, every queue needs Forget.
	NothingToForget string

	Order Order
	// Single means that only one node consumes at a time.
	Single bool
	// ClaimsUntilRemoved means that the messages of a killed node stay claimed until it
	// restarts or is removed from the cluster.
	ClaimsUntilRemoved bool
	// Keeper means that failed messages stay at the source, so that the consuming node resends them.
	Keeper bool
	// UnstableIDs means that a redelivered message can have another ID.
	UnstableIDs bool
	// AtMostOnce means that the protocol has no acknowledgements, so messages that are in flight
	// or published during an outage can be lost.
	AtMostOnce bool
	// NoMalformed means that the source can decode every message.
	NoMalformed bool
	// OversizedWithoutBody means that an oversized message can be discarded but not resent.
	OversizedWithoutBody bool
}

// Order is the ordering guarantee of a source.
type Order int

// The ordering guarantees. All but ByKeyAcrossNodes need a single consumer, so the suite sets
// nodes=one.
const (
	Unordered        Order = iota
	FIFO                   // in the order of publication, with max_in_flight=1
	ByKey                  // by Message.Key, with any max_in_flight
	ByKeyAcrossNodes       // by Message.Key, also while several nodes consume
)

// Server controls a real server; [*testservers.Server] implements it.
type Server interface {
	Stop()
	Start() // on the same port, with the same data
	Freeze()
	Thaw()
}

// Env is what the suite provides to one queue.
type Env struct {
	// Name is unique in the test process and consists of lowercase letters and digits. It is
	// also the name of the channel and of its connection.
	Name string
	// Proxy starts a TCP proxy to a loopback address and returns its port on 127.0.0.1. The
	// connection should use it, and Publish and Remaining must not. The suite freezes and cuts
	// the proxy to simulate outages; without one, it uses Driver.Server.
	Proxy func(target string) (port int)
	// API returns the client of a running node.
	API func() *client.Client

	steady bool // the scenario never interrupts the connection
}

// Timeout returns short if the scenario interrupts the connection, and a long timeout otherwise.
// With a short one, a busy machine can cause a reconnect and with it a redelivery.
func (e Env) Timeout(short string) string {
	if e.steady {
		return "30s"
	}
	return short
}

// Queue is a place that messages are published to.
type Queue struct {
	// Connection is the spec of the outgoing connection; nil if the transport has none. Set
	// short timeouts and heartbeats, because they determine how long the suite runs.
	Connection Spec
	// Channel has the transport and its settings. The suite adds connection, service, max_body,
	// max_in_flight, attempts, backoff, nodes and, unless it is set, body=json.
	Channel Spec
	// Publish stores messages in order and returns when the server has confirmed them. Until
	// the first message arrives, it may fail or lose them.
	Publish func(ctx context.Context, messages []Message) error
	// Remaining counts the messages that have not been acknowledged, including those in flight
	// and excluding failed ones. It is nil if the server cannot report that.
	Remaining func(ctx context.Context) (int, error)
	// Ready, if set, returns nil once so many nodes have subscribed. Faults start only then.
	Ready func(nodes int) error

	// Forget makes the partner discard the position, session or subscription of the disabled channel.
	// It is repeated until it succeeds. See Driver.NothingToForget.
	Forget func(ctx context.Context) error

	// RejectLogins makes the server reject the connection's credentials, or accept them again. If
	// it is nil, the suite changes the connection's username and password instead.
	RejectLogins func(on bool)
	// Throttle makes the server respond to requests with its protocol's throttling error, or stop
	// doing so. If it is nil, the proxy responds to new connections as an overloaded server does.
	Throttle func(on bool)
	// StateSize makes the server state this size for every message. It is nil if the protocol has
	// no sizes, or if the connector's own tests cover them.
	StateSize func(size int64)
}

// Message is a message to publish.
type Message struct {
	// ID is unique in the queue, ascends in the order of publication, and is a valid file name.
	ID string
	// Key is the ordering key: lowercase letters and digits, never empty.
	Key string
	// Body is one line of JSON in UTF-8, unless Malformed is set.
	Body []byte
	// Malformed marks a Body that is not valid JSON. A driver whose source does not parse JSON
	// publishes something else that the source cannot decode.
	Malformed bool
}
