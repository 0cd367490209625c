package messagelog

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
)

// A message that ends after its channel was renamed or deleted is stored by that channel's rules.
func TestRulesOutliveTheirChannel(t *testing.T) {
	const monitoring = `{"messages":{"keep":"all","content":"all"}}`
	const private = `{"path":"/a","service":"orders","track":{"customer":"name"},"messages":{"redact":["iban"]}}`
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, monitoring, private))
	wantStored := func(cid string, redacted bool) {
		t.Helper()
		r.exchange(cid, func(e *trace.Exchange) { e.Track(trace.Key{Name: "cid", Value: cid}) })
		found := r.list(t, messageapi.MessageQuery{Key: cid})
		if len(found) != 1 {
			t.Fatalf("%s: got %d messages, want 1", cid, len(found))
		}
		content, err := r.Content(t.Context(), found[0].ID, reader)
		if err != nil || strings.Contains(content.Input.Text, "DE1") == redacted || (len(found[0].Keys) == 2) != redacted {
			t.Errorf("%s: got the input %s, the keys %v and %v; want the channel's rules to apply: %t", cid, content.Input.Text, found[0].Keys, err, redacted)
		}
	}
	r.Apply(t.Context(), snapshotOf(t, monitoring))
	r.Apply(t.Context(), snapshotOf(t, monitoring))
	wantStored("deleted", true)

	r.Apply(t.Context(), snapshotOf(t, `{"messages":{"redact":["pin"]}}`))
	if !r.Redacts("channel-0", "pin") || !r.Redacts("channel-0", "iban") {
		t.Error("a deleted channel must redact its own fields and those that the cluster adds later")
	}

	r.Apply(t.Context(), snapshotOf(t, monitoring, `{"path":"/a","service":"orders"}`))
	wantStored("recreated", false)

	r.Apply(t.Context(), snapshotOf(t, monitoring, private))
	r.Apply(t.Context(), snapshotOf(t, monitoring))
	r.clock.add(removedRuleRetention)
	r.Apply(t.Context(), snapshotOf(t, monitoring))
	wantStored("expired", false)
}
