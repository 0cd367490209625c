package messagelog

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
)

// Failed and slow messages are stored with their input; the rules decide for the rest.
func TestStoredMessages(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		monitoring, channel string
		want                string // cids, the newest first; a star: with its input, two: and its output
	}{
		"some":                 {`{}`, `{}`, "missing failed* well slow"},
		"failed":               {`{"messages":{"keep":"failed"}}`, `{}`, "failed* slow"},
		"none":                 {`{"messages":{"keep":"none"}}`, `{}`, ""},
		"a channel's own":      {`{"messages":{"keep":"none"}}`, `{"messages":{"keep":"failed","content":"none"}}`, "failed slow"},
		"all and content":      {`{"messages":{"keep":"all","content":"all"}}`, `{}`, "missing** failed** well** slow**"},
		"no content":           {`{"messages":{"content":"none"}}`, `{}`, "missing failed well slow"},
		"content is too long":  {`{"messages":{"max_content":"8B"}}`, `{}`, "missing failed well slow"},
		"slow is another time": {`{"slow":"1h","messages":{"keep":"failed"}}`, `{}`, "failed*"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			channel := strings.Replace(c.channel, "{", `{"path":"/orders","service":"orders",`, 1)
			channel = strings.Replace(channel, ",}", "}", 1)
			r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, c.monitoring, channel))
			r.exchange("well", nil)
			r.clock.add(time.Millisecond)
			r.exchange("failed", fail)
			r.clock.add(time.Millisecond)
			r.exchange("slow", func(e *trace.Exchange) { e.At, e.Took = e.At.Add(-2*time.Second), 2*time.Second })
			r.clock.add(time.Millisecond)
			r.exchange("missing", func(e *trace.Exchange) { e.Status = 404 })
			r.waitFlushed(t)
			var got []string
			for _, m := range r.list(t, messageapi.MessageQuery{}) {
				one := m.CID
				if m.Input {
					one += "*"
				}
				if m.Output {
					one += "*"
				}
				got = append(got, one)
			}
			if strings.Join(got, " ") != c.want {
				t.Errorf("kept are %q, not %q", got, c.want)
			}
		})
	}
}

// A query immediately after a failure finds it.
func TestFailureIsFoundImmediately(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	for _, cid := range []string{"failed-1", "failed-2", "failed-3"} {
		r.exchange(cid, fail)
		if found := r.list(t, messageapi.MessageQuery{CID: cid}); len(found) != 1 {
			t.Fatalf("%d messages are found of %s, not one", len(found), cid)
		}
	}
	r.exchange("failed-4", fail)
	if known, err := r.Trace(t.Context(), "failed-4"); err != nil || len(known.Messages) != 1 {
		t.Errorf("the trace has %d messages, %v", len(known.Messages), err)
	}
}
