package amqp_test

import (
	"context"
	"fmt"
	"strconv"
	"testing"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/sourcetest"
)

func TestConformance(t *testing.T) {
	var r *testservers.Rabbit
	full := testkit.In(testkit.Chaos)
	if full {
		r = testservers.RabbitMQ(t) // the suite restarts it
	} else {
		t.Parallel()
		r = rabbit(t)
	}
	sourcetest.Run(t, sourcetest.Driver{
		Full: full, Server: r.Server, Order: sourcetest.ByKey,
		NewQueue: func(t *testing.T, env sourcetest.Env) sourcetest.Queue {
			t.Helper()
			return sourcetest.Queue{
				Connection: connectionSpec(r, spec{
					"port": env.Proxy(r.Address()), "timeout": env.Timeout("5s"), "ping_every": "1s", "amqp": spec{"heartbeat": env.Timeout("3s")},
				}),
				Channel: spec{"transport": "amqp", "amqp": spec{"queue": env.Name, "declare": true, "order_by": "header", "order_header": "key"}},
				Forget:  func(context.Context) error { return deleteQueue(r, env.Name) },
				Publish: func(ctx context.Context, messages []sourcetest.Message) error {
					return publishTo(ctx, r, env.Name, messages)
				},
				Remaining: func(context.Context) (int, error) {
					return strconv.Atoi(r.Eval(t, fmt.Sprintf(`case rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<%q>>)) of
						{ok, Q} -> proplists:get_value(messages, rabbit_amqqueue:info(Q, [messages])); _ -> missing end`, env.Name)))
				},
			}
		},
	})
}

func TestStreamConformance(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	r := rabbit(t)
	sourcetest.Run(t, sourcetest.Driver{
		Order: sourcetest.ByKey, Single: true,
		NewQueue: func(t *testing.T, env sourcetest.Env) sourcetest.Queue {
			t.Helper()
			return sourcetest.Queue{
				Connection: connectionSpec(r, spec{
					"port": env.Proxy(r.Address()), "timeout": env.Timeout("5s"), "ping_every": "1s", "amqp": spec{"heartbeat": env.Timeout("3s")},
				}),
				Channel: spec{"transport": "amqp", "amqp": spec{
					"queue": env.Name, "declare": true, "queue_type": "stream", "order_by": "header", "order_header": "key",
				}},
				Forget: func(context.Context) error { return deleteQueue(r, env.Name) },
				Publish: func(ctx context.Context, messages []sourcetest.Message) error {
					return publishTo(ctx, r, env.Name, messages)
				},
			}
		},
	})
}

func publishTo(ctx context.Context, r *testservers.Rabbit, queue string, messages []sourcetest.Message) error {
	conn, err := amqp091.Dial(fmt.Sprintf("amqp://%s:%s@%s/", r.User, r.Password, r.Address()))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	if err := ch.Confirm(false); err != nil {
		return err
	}
	var all []amqp091.Publishing
	for _, m := range messages {
		all = append(all, amqp091.Publishing{MessageId: m.ID, Headers: amqp091.Table{"key": m.Key}, Body: m.Body, DeliveryMode: amqp091.Persistent})
	}
	return (&peer{Channel: ch, queue: queue}).sendAll(ctx, all...)
}

func deleteQueue(r *testservers.Rabbit, queue string) error {
	conn, err := amqp091.Dial(fmt.Sprintf("amqp://%s:%s@%s/", r.User, r.Password, r.Address()))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	ch, err := conn.Channel()
	if err == nil {
		_, err = ch.QueueDelete(queue, false, false, false)
	}
	return err
}
