package quickjs_test

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/engine/quickjs"
)

func TestUsesDoNotDependOnTheParameterName(t *testing.T) {
	t.Parallel()
	checked, err := newEngine(t, quickjs.Config{}).Check(t.Context(), quickjs.Source{Name: "p", Files: map[string][]byte{
		"a.ts": []byte(`import { service } from "@signalbox/sdk";
const bus = { publish(topic: string) { return topic; }, cache(name: string) { return name; } };
function helper(other: any, x: any) { other.publish("no"); return deeper(x); }
const deeper = (y: any) => y.variable("deep");
function unrelated(c: any) { return c.secret("no"); }
function named(k: any, input: any) { input.publish("no"); return k.dictionary("named"); }
const wrap = (f: any) => f;
class Client {
  call: any;
  constructor(given: any) { this.call = given; }
  send() { return this.call.publish("field", 1); }
}
export const method = service({ name: "method", handle(c, input: any) {
  c.secretRef("key"); c.secret("plain"); c.publish("orders", 1); c.cache("rates"); c.signal("flow", "1", "go");
  bus.publish("no"); input.c.cache("no"); unrelated(bus);
  return [bus].map((c) => c.cache("no"));
} });
export const arrow = service({ name: "arrow", handle: async (call) => helper(bus, call) });
export const reference = service({ name: "reference", handle: named });
export const wrapped = service({ name: "wrapped", handle: wrap(function (c: any) { const same = c; return same.variable("alias"); }) });
export const field = service({ name: "field", handle: (c) => new Client(c).send() });
export const local = service({ name: "local", handle(ctx) { const read = (ctx: any) => ctx.variable("shadow"); return read(ctx); } });
`),
	}})
	want := map[string]string{
		"method": "cache/rates secret/key secret/plain service/flow topic/orders", "arrow": "variable/deep", "reference": "dictionary/named",
		"wrapped": "variable/alias", "field": "topic/field", "local": "variable/shadow",
	}
	if err != nil || len(checked.Services) != len(want) {
		t.Fatalf("got %+v, %v", checked, err)
	}
	for _, s := range checked.Services {
		var got []string
		for _, u := range s.Uses {
			got = append(got, u.Kind+"/"+u.Name)
		}
		slices.Sort(got)
		if strings.Join(got, " ") != want[s.Name] {
			t.Errorf("%s: got %q, want %s", s.Name, got, want[s.Name])
		}
	}
}
