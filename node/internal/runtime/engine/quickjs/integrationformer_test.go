package quickjs_test

import (
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

const nullRequests = `
const lines = (name, more, failure) => declare(name, { name: "lines", targets: [{
  name: "api", destination: at("a"), map: (r) => r.k.split(" ").map((k) => ({ k, ...more })),
  writer: { kind: "request", start: (run) => (result, key) => (result.k === "c" && failure ? failure() : api.start(run)(result, key)) },
}] });
export const down = lines("down", {}, () => { throw new Error("down"); });
export const refusing = lines("refusing", {}, () => fail("refused"));
export const nulls = lines("nulls", { a: null, home: { city: null } });`

func TestNullsRepeatNoRequestOfAnEarlierRelease(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	w := newWorld(t)
	w.deploy(source(integrations + nullRequests))
	const file, nulls = "k,v\na,1\nb c,1", `,"a":null,"home":{"city":null}}`
	for _, c := range []struct {
		name, first string
		isEarlier   bool
	}{{"retry", "down", true}, {"resend", "refusing", true}, {"a null that this release adds is a change", "down", false}} {
		w.reset()
		stored := func(text string) json.RawMessage {
			if c.isEarlier {
				text = strings.ReplaceAll(text, `,"sendsNulls":true`, "")
			}
			return json.RawMessage(text)
		}
		if _, err := w.deliver(c.first, file); (err != nil) != (c.first == "down") {
			t.Fatalf("%s: the first attempt returned %v", c.name, err)
		}
		w.targets[w.run] = stored(string(w.targets[w.run]))
		var input any = file
		for id, one := range w.rejected {
			w.run, w.resend, input = id, stored(one.Raw), json.RawMessage(one.Get("record").Raw)
		}
		if _, err := w.deliver("nulls", input); err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		want := []string{`{"k":"a"}`, `{"k":"b"}`, `{"k":"c"` + nulls}
		if !c.isEarlier {
			want = append(want, `{"k":"b"`+nulls)
		}
		w.expect(c.name, w.requests, want)
	}
}
