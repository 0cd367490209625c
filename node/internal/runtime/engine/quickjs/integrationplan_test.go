package quickjs_test

import "testing"

// The service logs what its writers do, in a list that lasts as long as the VM.
const repeatedRuns = `import { service } from "@signalbox/sdk";
import { run } from "@signalbox/sdk/integration";
const log = [];
const request = (name) => ({ kind: "request", start({ ctx }) {
  log.push("start " + name);
  return (result) => { log.push(ctx === current ? result.k : "another call's context"); };
} });
const table = { kind: "table", connection: "db", rejection: () => undefined, write() {}, prepare() { log.push("prepare"); } };
const map = (record) => [record];
const targets = [{ name: "t", map, writer: table }, { name: "a", map, writer: request("a") }];
const integration = { name: "again", source: (_, input) => [{ records: [input] }], targets };
let current;
export const again = service({ name: "again", handle(ctx, input) {
  current = ctx;
  if (input.k === "writer") targets[1].writer = request("b");
  if (input.k === "targets") targets.shift();
  run(ctx, input, integration);
  return log.join();
} });`

func TestRunsOfOneVMShareNoState(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.deploy(source(repeatedRuns))
	want := ""
	for _, step := range []struct{ k, log string }{
		{"equal", "prepare,start a,equal"},
		{"equal", ",prepare,start a,equal"},
		{"writer", ",prepare,start b,writer"},
		{"targets", ",start b,targets"},
	} {
		w.reset()
		want += step.log
		if got, err := w.deliver("again", map[string]string{"k": step.k}); got != `"`+want+`"` {
			t.Fatalf("got %s, %v; want %s", got, err, want)
		}
	}
}
