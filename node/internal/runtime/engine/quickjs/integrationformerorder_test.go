package quickjs_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/build/testkit"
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
	var unavailable string
	w := &world{}
	w.start(t, "file.stat", func(_ string, args gjson.Result) (any, error) {
		path := args.Get("path").Str
		if path == unavailable {
			return nil, errors.New("unavailable")
		}
		received = append(received, path)
		return map[string]any{}, nil
	})
	w.deploy(source(unordered))
	for want, beginsEarly := range map[string]bool{"a b first last": true, "first a b last": false} {
		for _, failing := range []string{"b", "first", "last"} {
			w.reset()
			received, w.upgrading, unavailable = nil, beginsEarly, failing
			if _, err := w.deliver("load", "k\na\nb\n"); err == nil {
				t.Fatalf("%s is unavailable, but the run has succeeded", failing)
			}
			w.upgrading, unavailable = false, ""
			if _, err := w.deliver("load", "k\na\nb\n"); err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(received, " "); got != want {
				t.Errorf("after a failure of %s: got %q, want %q", failing, got, want)
			}
		}
	}
}
