// Package kafka connects to Apache Kafka and compatible brokers. It provides the operation
// kafka.publish, and the source of channels with the transport kafka.
package kafka

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/odb"
)

// Connector opens outgoing connections of type kafka.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "kafka" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "kafka" }

// Descriptor implements [connector.Describer].
func (Connector) Descriptor() connector.Descriptor {
	return connector.Descriptor{Target: func(spec *odb.OutgoingSpec) string { return strings.Join(spec.Kafka.Brokers, ",") }}
}

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	if spec.TLS.Mode == odb.TLSRequired {
		if _, err := h.TLS(spec.TLS); err != nil {
			return nil, err
		}
	}
	return &link{spec: spec, host: h}, nil
}

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		"kafka.publish": connector.Do("kafka.publish", effect.Writes, "Publishes a record and waits until all in-sync replicas have it.", publish),
	}
}

// link has one client for publishing and health checks. Each source has its own.
type link struct {
	spec *odb.OutgoingSpec
	host connector.Host

	reachable atomic.Bool // the last publish or ping reached the cluster

	mu       sync.Mutex
	producer *client
	single   *client  // for records whose batch was rejected; see [link.produceAlone]
	turns    sync.Map // a mutex as a channel by [partitionID], for single
}

var errTimeout = errors.New("the brokers did not respond within the connection's timeout")

// bound limits ctx to the connection's timeout.
func (l *link) bound(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, l.spec.Timeout.Std(), errTimeout)
}

// client returns the producer. It is created on first use, because a client may dial at once.
func (l *link) client() (*client, error) { return l.producerIn(&l.producer) }

func (l *link) producerIn(slot **client) (_ *client, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if *slot == nil {
		*slot, err = l.newClient(l.producerOptions()...)
	}
	return *slot, err
}

// Ping implements [connector.Link]. It also verifies that the default topic exists.
func (l *link) Ping(ctx context.Context) error {
	ctx, cancel := l.bound(ctx)
	defer cancel()
	c, err := l.client() //nolint:contextcheck // the client outlives the call
	if err != nil {
		return err
	}
	err = c.reach(ctx)
	l.reachable.Store(err == nil)
	if topic := l.spec.Kafka.Topic; err == nil && topic != "" {
		_, err = c.partitions(ctx, []string{topic})
	}
	return err
}

// slowBroker is how long a check waits for further brokers after one has responded.
const slowBroker = time.Second

// reach verifies that an advertised broker responds, and that the address guard allows them all. A
// cluster works without some of its brokers.
func (c *client) reach(ctx context.Context) error {
	if err := c.await(ctx, func() error { return c.Ping(ctx) }); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	brokers := c.DiscoveredBrokers()
	results := make(chan error, len(brokers))
	for _, b := range brokers {
		go func(b *kgo.Broker) {
			// The library closes a connection whose request is canceled, although others share it.
			_, err := b.Request(context.WithoutCancel(ctx), kmsg.NewPtrApiVersionsRequest())
			results <- err
		}(b)
	}
	var enough <-chan time.Time
	failure := errors.New("the cluster advertises no brokers")
	for range brokers {
		select {
		case err := <-results:
			switch {
			case broker.Guarded(err):
				return fmt.Errorf("connect to an advertised broker: %w", err)
			case err == nil && enough == nil:
				enough, failure = time.After(slowBroker), nil
			case enough == nil:
				failure = fmt.Errorf("connect to the advertised brokers: %w; check their advertised.listeners", c.explain(err))
			}
		case <-enough:
			return nil
		case <-ctx.Done():
			return c.explain(context.Cause(ctx))
		}
	}
	return failure
}

// Close implements [connector.Link].
func (l *link) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range []*client{l.producer, l.single} {
		if c != nil {
			c.close()
		}
	}
	return nil
}
