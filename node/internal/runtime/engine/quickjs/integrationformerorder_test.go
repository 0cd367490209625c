package quickjs_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/payload/recordops"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

// This is code of an earlier release that has no order.
const unordered = `import { service } from "@signalbox/sdk";
import { message, run } from "@signalbox/sdk/integration";
const send = (ctx, path) => { ctx.conn.file("partner").stat({ path }); };
const file = (name) => ({ name, map: (r) => [r], writer: { kind: "run", start: ({ ctx }) => ({ add() {}, finish: () => send(ctx, name) }) } });
const api = { name: "api", map: (r) => [r], writer: { kind: "request", start: ({ ctx }) => (r) => send(ctx, r.k) } };
const integration = { name: "load", source: message({ format: "csv" }), targets: [file("first"), api, file("last")] };
export const load = service({ name: "load", handle: (ctx, input) => run(ctx, input, integration) });`

// Until the upgrade is complete, such code has the order of that release.
func TestRunFinishesInTheOrderInWhichItBegan(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	var received []string
	var upgrading bool
	var unavailable string
	w, ops := &world{}, recordops.Operations(t.TempDir())
	for name := range strings.FieldsSeq("integration.begin integration.marked integration.commit") {
		ops[name] = func(_ context.Context, _ *service.Call, raw json.RawMessage) (any, error) {
			result := w.operate(name, gjson.Parse(string(raw)))
			if begun, ok := result.(map[string]any); ok {
				begun["upgrading"] = upgrading
			}
			return result, nil
		}
	}
	ops["file.stat"] = func(_ context.Context, _ *service.Call, raw json.RawMessage) (any, error) {
		path := gjson.Get(string(raw), "path").Str
		if path == unavailable {
			return nil, errors.New("unavailable")
		}
		received = append(received, path)
		return map[string]any{}, nil
	}
	w.node = newNode(t, quickjs.Config{}, ops)
	w.deploy(source(unordered))
	for want, beginsEarly := range map[string]bool{"a b first last": true, "first a b last": false} {
		for _, failing := range []string{"b", "first", "last"} {
			w.reset()
			received, upgrading, unavailable = nil, beginsEarly, failing
			if _, err := w.deliver("load", "k\na\nb\n"); err == nil {
				t.Fatalf("%s is unavailable, but the run has succeeded", failing)
			}
			upgrading, unavailable = false, ""
			if _, err := w.deliver("load", "k\na\nb\n"); err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(received, " "); got != want {
				t.Errorf("after a failure of %s: got %q, want %q", failing, got, want)
			}
		}
	}
}
