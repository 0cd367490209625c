package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// TestNoDrift: the SDK has the operations as the Go types say.
func TestNoDrift(t *testing.T) {
	t.Parallel()
	files, err := generate(all.Connectors(all.Config{}))
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range files {
		got, err := os.ReadFile(filepath.Join("../../../..", filepath.FromSlash(name)))
		if err != nil || string(got) != want {
			t.Errorf("%s is not what the Go types say (%v); run: go run ./node/internal/connector/sdkgen", name, err)
		}
	}
}

// queue is a connector with an operation for each rule.
type queue struct {
	ops map[string]connector.Operation
}

func (queue) Type() string                                                   { return "queue" }
func (queue) Transport() string                                              { return "" }
func (queue) Open(*odb.OutgoingSpec, connector.Host) (connector.Link, error) { return nil, nil }
func (q queue) Operations() map[string]connector.Operation                   { return q.ops }

type place struct {
	connector.On
	Queue string `json:"queue" help:"Its name." required:"true"`
}

type sendArgs struct {
	place
	Headers map[string]string `json:"headers"`
	TTL     int               `json:"expires_ms" help:"Until it is dropped."`
}

type message struct {
	ID      string    `json:"message_id"`
	Body    []byte    `json:"body,omitempty"`
	Sent    time.Time `json:"sent"`
	Waiting float64   `json:"-"`
}

type listed struct {
	Messages []message `json:"messages"`
}

func op[A connector.Arguments, R any]() connector.Operation {
	return connector.Do("queue.x", effect.Writes, "Does it.", func(context.Context, connector.Link, *service.Call, *A) (r R, err error) { return r, nil })
}

func TestGenerate(t *testing.T) {
	t.Parallel()
	files, err := generate([]connector.Connector{queue{map[string]connector.Operation{
		"queue.send": op[sendArgs, *message](), "queue.list": op[connector.On, listed](),
	}}})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"  queue(name: string): QueueConnection;\n",
		"  /** Does it. */\n  list(): QueueListed;\n",
		"  send(args: QueueSendArgs): QueueMessage | null;\n",
		"export interface QueueSendArgs {\n  /** Its name. */\n  readonly queue: string;\n  readonly headers?: { readonly [name: string]: string };\n  /** Until it is dropped. */\n  readonly expiresMs?: number;\n}\n",
		"export interface QueueMessage {\n  readonly messageId: string;\n  readonly body?: string;\n  readonly sent: string;\n}\n",
		"  readonly messages: readonly QueueMessage[];\n",
		`  "queue.list": { result: { messages: ["messages", { message_id: ["messageId"] }] } },` + "\n",
		`  "queue.send": { args: { expires_ms: ["expiresMs"] }, result: { message_id: ["messageId"] } },` + "\n",
	} {
		if !strings.Contains(files[outputTS], want) {
			t.Errorf("the types lack %s\nin %s", want, files[outputTS])
		}
	}
	if !strings.Contains(files[outputGo], `{"queue"}`) {
		t.Errorf("the groups are %s", files[outputGo])
	}
}

type loop struct {
	Next *loop `json:"next"`
}

func TestFaults(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		op   connector.Operation
		want string
	}{
		"send":       {op[connector.On, int](), "has no group"},
		"queue.loop": {op[connector.On, loop](), "has itself in it"},
		"queue.chan": {op[connector.On, chan int](), "has no JSON"},
	} {
		if _, err := generate([]connector.Connector{queue{map[string]connector.Operation{name: tc.op}}}); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want an error with %q", name, err, tc.want)
		}
	}
}
