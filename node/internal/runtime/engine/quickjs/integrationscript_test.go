package quickjs_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
)

// The tests of testdata/integration cover values, errors and wrapped parts with a test's context.
func TestIntegrationModule(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	report, err := newEngine(t, quickjs.Config{}).Test(t.Context(), folder(t, "integration"), quickjs.TestOptions{Timeout: testkit.Patience})
	if err != nil || len(report.Tests) == 0 {
		t.Fatalf("%d results: %v", len(report.Tests), err)
	}
	for _, result := range report.Tests {
		if !result.OK {
			t.Errorf("%s: %s\n%s", result.Name, result.Error.Message, result.Error.Stack)
		}
	}
}

const faultyMaps = `import { service, ServiceError } from "@signalbox/sdk";
import { Invalid, message, run, toInteger } from "@signalbox/sdk/integration";
const recurse = (n) => recurse(n + 1) + 1;
const faults = {
  none() {},
  loop() { for (;;); },
  memory() { for (const all = []; ; ) all.push(new Array(1000).fill(all.length)); },
  stack: () => recurse(0),
  nested: (ctx) => run(ctx, { fault: "nested" }, integration),
  defect() { throw new TypeError("secret"); },
  service() { throw new ServiceError("partner.failed", "secret", 409); },
  own() { throw new Invalid("too late"); },
  converter: () => toInteger("n")("secret"),
  rethrown() { try { toInteger("n")("secret"); } catch (error) { throw error; } },
};
const writer = { kind: "request", start: () => () => {} };
const integration = { name: "faulty", source: message(), targets: [{ name: "t", writer, map(r, _, ctx) { faults[r.fault](ctx); return [r]; } }] };
export const main = service({ name: "faulty", handle: (ctx, input) => run(ctx, input, integration) });
export const inline = service({ name: "inline", handle: (ctx, input) => run(ctx, null, { ...integration, source: () => [{ records: [{ fault: "none", size: input.length }] }] }) });`

// newFaultyNode returns a node whose runs store nothing, and the ends of those.
func newFaultyNode(t *testing.T, confidential bool) (*node, chan *store.End) {
	t.Helper()
	ends := make(chan *store.End, 10_000)
	runs := store.Transient{
		OnBegin: func(store.Start) (store.Begun, error) {
			return store.Begun{Run: "run", Time: "2027-03-01T00:00:00Z", Confidential: confidential}, nil
		},
		OnCommit: func(commit store.Commit) error {
			if commit.End != nil {
				ends <- commit.End
			}
			return nil
		},
	}
	provider := store.Provider(func(context.Context, *service.Call) store.Store { return runs })
	n := newNode(t, quickjs.Config{MemoryPerVM: 8 << 20, StackSize: 500}, nil, provider)
	n.deploy(source(faultyMaps))
	return n, ends
}

func TestFaultyScriptEndsItsRun(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n, ends := newFaultyNode(t, false)
	for _, c := range []struct {
		fault, code string
		limit       time.Duration
	}{
		{"loop", service.CodeTimeout, time.Second},
		{"memory", service.CodeMemory, testkit.Patience},
		{"stack", service.CodeStack, testkit.Patience},
		{"defect", service.CodeInternal, testkit.Patience},
		{"nested", service.CodeStack, testkit.Patience},
	} {
		n.want("faulty", `{"fault":"none"}`, `{"read":1,"written":1,"skipped":0,"rejected":0}`)
		for len(ends) > 0 {
			<-ends
		}
		_, err := n.callWithin("faulty", fmt.Sprintf(`{"fault":%q}`, c.fault), c.limit)
		if err == nil || err.Code != c.code || len(ends) == 0 || !(<-ends).Failed {
			t.Errorf("%s: got %v, want %s and a failed run", c.fault, err, c.code)
		} else if c.fault == "defect" && !strings.Contains(err.Stack, "src/index.ts:10:") {
			t.Errorf("the stack lacks the line of the defect: %s", err.Stack)
		}
	}
}

func TestErrorsOfAConfidentialRun(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n, ends := newFaultyNode(t, true)
	codes := map[string]string{}
	for fault, want := range map[string]string{
		"defect": pipeline.HiddenNote, "service": "partner.failed; " + pipeline.HiddenNote, "own": "too late", "converter": "n: …", "rethrown": "n: …",
	} {
		_, err := n.call("faulty", fmt.Sprintf(`{"fault":%q}`, fault))
		end := <-ends
		if all := fmt.Sprint(err, err.Cause, err.Stack); strings.Contains(all+end.Error, "secret") || !strings.Contains(all, want) || !strings.Contains(end.Error, want) {
			t.Errorf("%s: got %s and stored %q, want %q", fault, all, end.Error, want)
		}
		for _, record := range end.Records {
			codes[fault] = record.Code
		}
	}
	if codes["own"] != "rejected_by_code" || codes["converter"] == codes["own"] || codes["rethrown"] != codes["converter"] {
		t.Errorf("got the codes %v", codes)
	}
}

// Together, the inputs exceed the memory of a VM.
func TestIntegrationOfOneCallIsReleased(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n, _ := newFaultyNode(t, false)
	input, _ := json.Marshal(strings.Repeat("x", 200_000))
	for range 150 {
		n.want("inline", string(input), `{"read":1,"written":1,"skipped":0,"rejected":0}`)
	}
}
