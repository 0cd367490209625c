package amqp_test

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"strings"
	"sync"
	"testing"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/amqp"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/odb"
)

type spec = sourcetest.Spec

// shared is the package's broker. Tests that change its global settings do not run in parallel.
var shared struct {
	once    sync.Once
	rabbit  *testservers.Rabbit
	stop    chan struct{}
	stopped chan struct{}
	err     error
}

func TestMain(m *testing.M) {
	sourcetest.RunNodeIfChild()
	status := m.Run()
	if shared.stop != nil {
		close(shared.stop)
		<-shared.stopped
	}
	os.Exit(status)
}

func rabbit(t testing.TB) *testservers.Rabbit {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	if os.Getenv("SIGNALBOX_TEST_RABBITMQ") == "" {
		testservers.Program(t, "rabbitmq-server", "rabbitmq-server")
	}
	testkit.AllowRerun(t, "RabbitMQ")
	shared.once.Do(func() {
		started := make(chan struct{})
		shared.stop, shared.stopped = make(chan struct{}), make(chan struct{})
		go func() {
			defer close(shared.stopped)
			shared.err = testservers.Outside(context.Background(), func(t testing.TB) error {
				t.Helper()
				shared.rabbit = testservers.RabbitMQ(t)
				close(started)
				<-shared.stop
				return nil
			})
		}()
		select {
		case <-started:
		case <-shared.stopped:
		}
	})
	if shared.rabbit == nil {
		t.Fatal(shared.err)
	}
	return shared.rabbit
}

// connectionSpec returns a connection to the broker with some fields replaced.
func connectionSpec(r *testservers.Rabbit, more spec) spec {
	s := spec{
		"type": "amqp", "host": r.Host, "port": r.Port, "username": r.User, "password": r.Password,
		"tls": spec{"mode": "none"}, "allow": []string{"127.0.0.0/8"},
	}
	maps.Copy(s, more)
	return s
}

func must[T any](value T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		check(t, err)
		return value
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func text(v any) string {
	b, _ := json.Marshal(v)
	return string(b)
}

// peer is another application on the broker, with a queue name of its own.
type peer struct {
	*amqp091.Channel
	t     testing.TB
	queue string
}

func newPeer(t testing.TB) *peer {
	t.Helper()
	r := rabbit(t)
	conn := must(amqp091.Dial(fmt.Sprintf("amqp://%s:%s@%s/", r.User, r.Password, r.Address())))(t)
	t.Cleanup(func() { _ = conn.Close() })
	p := &peer{Channel: must(conn.Channel())(t), t: t, queue: "q" + strings.ToLower(rand.Text())}
	check(t, p.Confirm(false))
	return p
}

func (p *peer) declare(args amqp091.Table) *peer {
	p.t.Helper()
	must(p.QueueDeclare(p.queue, true, false, false, false, args))(p.t)
	return p
}

func (p *peer) sendAll(ctx context.Context, messages ...amqp091.Publishing) error {
	var confirmations []*amqp091.DeferredConfirmation
	for _, m := range messages {
		c, err := p.PublishWithDeferredConfirm("", p.queue, false, false, m)
		if err != nil {
			return err
		}
		confirmations = append(confirmations, c)
	}
	for _, c := range confirmations {
		if acked, err := c.WaitContext(ctx); !acked {
			return fmt.Errorf("the message was not confirmed: %w", err)
		}
	}
	return nil
}

func (p *peer) send(messages ...amqp091.Publishing) {
	p.t.Helper()
	check(p.t, p.sendAll(p.t.Context(), messages...))
}

func (p *peer) get(autoAck bool) (d amqp091.Delivery) {
	p.t.Helper()
	testkit.Eventually(p.t, "a message arrives", func() (ok bool) {
		var err error
		d, ok, err = p.Get(p.queue, autoAck)
		check(p.t, err)
		return ok
	})
	return d
}

func (p *peer) depth() int {
	p.t.Helper()
	return must(p.QueueDeclarePassive(p.queue, true, false, false, false, nil))(p.t).Messages
}

// open returns a manager with the connection "broker".
func open(t testing.TB, more spec) *connectortest.Box {
	t.Helper()
	b := connectortest.New(t, amqp.Connector{})
	define(b, connectionSpec(rabbit(t), more))
	return b
}

// define applies the connection "broker". Its secrets move to the vault.
func define(b *connectortest.Box, s spec) {
	b.T.Helper()
	hide := func(in spec, field string) {
		secret, _ := in[field].(string)
		if delete(in, field); secret != "" {
			b.Vault[field], in[field] = secret, spec{"ref": "env:" + field}
		}
	}
	rules := maps.Clone(s["tls"].(spec))
	s["tls"] = rules
	hide(s, "password")
	hide(rules, "key")
	b.Put(connectortest.Specs{"broker": text(s)})
}

// receive starts a source. channel has the channel's fields besides transport, connection and service.
func receive(t testing.TB, b *connectortest.Box, channel spec) (connector.Source, error) {
	t.Helper()
	return receiveFrom(t, b, channel, nil, new(connectortest.ChannelState))
}

func receiveFrom(t testing.TB, b *connectortest.Box, channel spec, cursor connector.Cursor, state *connectortest.ChannelState) (connector.Source, error) {
	t.Helper()
	fields := spec{"transport": "amqp", "connection": "broker", "service": "any"}
	maps.Copy(fields, channel)
	snapshot := connectortest.Snapshot(t, connectortest.Specs{"channel/in": text(fields)})
	subscription := state.Subscription(odb.Each[*odb.ChannelSpec](snapshot)[0])
	subscription.Cursor = cursor
	source, release, err := b.Receive(t.Context(), subscription)
	if err == nil {
		t.Cleanup(func() { _ = source.Close(); release() })
	}
	return source, err
}

func next(t testing.TB, s connector.Source) *connector.Delivery {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
	defer cancel()
	return must(s.Next(ctx))(t)
}

func problems(t testing.TB, s connector.Source) string {
	t.Helper()
	return fmt.Sprint(s.(connector.Inspector).Inspect(t.Context()))
}

func wantError(t testing.TB, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("got the error %v, want one with %q", err, part)
		}
	}
}
