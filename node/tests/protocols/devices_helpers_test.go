package protocols_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
)

// recorder is the Go service "record", which stores its inputs as JSON with sorted keys.
type recorder struct {
	failing  atomic.Bool
	failures atomic.Int64

	mu     sync.Mutex
	inputs []string
}

func (r *recorder) handle(_ *sdk.Ctx, in *map[string]any) (*struct{}, error) {
	if r.failing.Load() {
		r.failures.Add(1)
		return nil, service.Errorf(503, "uplink.down", "the uplink is down")
	}
	text, err := json.Marshal(in)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.inputs = append(r.inputs, string(text))
	return nil, err
}

// await waits for an input with all parts, and returns it after those that arrived since the last call.
func (r *recorder) await(t *testing.T, parts ...string) (inputs []string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		r.mu.Lock()
		defer r.mu.Unlock()
		for i, input := range r.inputs {
			if containsAll(input, parts...) {
				inputs, r.inputs = r.inputs[:i+1], r.inputs[i+1:]
				return nil
			}
		}
		return fmt.Errorf("want %q among %.2000s", parts, strings.Join(r.inputs, "\n"))
	})
	return inputs
}

func containsAll(text string, parts ...string) bool {
	for _, part := range parts {
		if !strings.Contains(text, part) {
			return false
		}
	}
	return true
}

func startNode(t *testing.T) (*nodetest.Node, *recorder) {
	t.Helper()
	return startNodeIn(t, "")
}

// startNodeIn starts a node in a data directory, or in a new one if dir is empty.
func startNodeIn(t *testing.T, dir string) (*nodetest.Node, *recorder) {
	t.Helper()
	r := new(recorder)
	s, err := sdk.Func("record", r.handle)
	module, err := sdk.NewModule("record", []service.Service{s}, err)
	if err != nil {
		t.Fatal(err)
	}
	return nodetest.Start(t, nodetest.Options{Dir: dir, Compiled: []service.Module{module}}), r
}

// serveOperations lets POST /VERB run an operation of the connection "plc", and returns a function
// that posts the arguments and checks the response.
func serveOperations(t *testing.T, n *nodetest.Node, group string) func(verb, args string, want ...string) {
	t.Helper()
	n.Deploy("plc", `import { service } from "@signalbox/sdk";
export const run = service({ name: "plc.run", handle(ctx, { verb, ...args }: any) {
  try { return (ctx.conn.`+group+`("plc") as any)[verb](args); } catch (e: any) { return { failed: e.status, message: e.message }; }
} });`)
	n.Apply("kind: channel\nname: run\nspec: {method: POST, path: '/{verb}', service: plc.run}")
	return func(verb, args string, want ...string) {
		t.Helper()
		got := n.Do("POST", "/"+verb, args, "Content-Type", "application/json")
		if got.Status != 200 || !containsAll(got.Body, want...) || len(want) == 0 && strings.Contains(got.Body, "failed") {
			t.Fatalf("%s %s: got %d %s, want %q", verb, args, got.Status, got.Body, want)
		}
	}
}

// unresolved waits for at least so many dead letters.
func unresolved(t *testing.T, n *nodetest.Node, want int) (messages []messageapi.Message) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		page, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
		if messages = page.Items; len(messages) < want {
			return fmt.Errorf("want %d dead letters, got %+v: %w", want, messages, err)
		}
		return nil
	})
	return messages
}
