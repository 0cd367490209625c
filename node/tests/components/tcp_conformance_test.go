package components_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/odb/backoff"
)

// The channel is asynchronous, because the suite requires retries. Its nodes share a host, so
// only one can listen.
func TestTCPConformance(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	sourcetest.Run(t, sourcetest.Driver{
		Full: true, Order: sourcetest.FIFO, Single: true, OversizedWithoutBody: true,
		NothingToForget: "the sender connects to the channel, and repeats what was not acknowledged",
		NewQueue: func(t *testing.T, _ sourcetest.Env) sourcetest.Queue {
			t.Helper()
			address := testkit.Address(t)
			return sourcetest.Queue{
				Channel: sourcetest.Spec{
					"transport": "tcp", "async": true, "nodes": "one", "tcp": sourcetest.Spec{"listen": address, "framing": "line", "ack": "OK", "nack": "NO"},
				},
				Publish: func(ctx context.Context, messages []sourcetest.Message) (err error) {
					for ok := true; ok; ok = backoff.Sleep(ctx, 50*time.Millisecond) {
						if messages, err = publish(ctx, address, messages); err == nil {
							break
						}
					}
					return err
				},
			}
		},
	})
}

// publish sends messages on one connection, and returns those that must be repeated.
func publish(ctx context.Context, address string, messages []sourcetest.Message) ([]sourcetest.Message, error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return messages, err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	replies := bufio.NewReader(c)
	for i, m := range messages {
		_, failed := fmt.Fprintf(c, "%s\n", m.Body)
		reply, err := replies.ReadString('\n')
		if err = errors.Join(failed, err); err != nil {
			return messages[i:], err
		}
		if invalid := m.Malformed || len(m.Body) > 16<<10; reply != "OK\n" && !invalid {
			return messages[i:], fmt.Errorf("the reply is %q", reply)
		}
	}
	return nil, nil
}
