package amqp_test

import (
	"context"
	"testing"
	"time"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/odb"
)

func TestOrderedChannelWaitsForItsPredecessor(t *testing.T) {
	t.Parallel()
	p, b := newPeer(t).declare(nil), open(t, nil)
	p.send(amqp091.Publishing{Body: []byte("1")}, amqp091.Publishing{Body: []byte("2")})
	fields := spec{"transport": "amqp", "connection": "broker", "service": "any", "amqp": spec{"queue": p.queue}}
	frozen := must(receive(t, b, fields))(t)
	next(t, frozen)

	channel := odb.Each[*odb.ChannelSpec](connectortest.Snapshot(t, connectortest.Specs{"channel/in": text(fields)}))[0]
	subscription := connector.Subscription{Named: channel, Exclusive: true, Ordered: func() bool { return true }}
	short, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if _, _, err := b.Receive(short, subscription); err == nil {
		t.Fatal("the successor consumes while its predecessor holds a message")
	}
	check(t, frozen.Close())
	successor, release, err := b.Receive(t.Context(), subscription)
	check(t, err)
	defer release()
	defer successor.Close()
	if got := string(next(t, successor).Body); got != "1" {
		t.Errorf("got the message %s; want 1", got)
	}
}
