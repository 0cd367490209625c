package failures

import (
	"fmt"
	"testing"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// The messages are on three nodes, so this also covers the route that peers call.
func TestSelectionSearchesContentOnlyWithPermission(t *testing.T) {
	t.Parallel()
	var rigs []*rig
	for _, n := range peertest.New(t, "one", "two", "three") {
		rigs = append(rigs, newRig(t, n, t.TempDir(), snapshotOf(t, `{}`)))
	}
	inThePast(rigs...)
	for i := 0; i < 60; i += 5 {
		rigs[i%3].record(t, fmt.Sprintf("cid-%03d", i), fail, func(e *trace.Exchange) {
			e.Input = fmt.Appendf(nil, `{"order":{"number":%d,"city":"Łódź"}}`, i)
		})
	}
	r := rigs[0]
	if _, err := r.log.Content(t.Context(), "cid-040", content.Permission{}); odb.KindOf(err) != odb.Denied {
		t.Errorf("reading without permission got %v, want a denial", err)
	}
	for name, c := range map[string]struct {
		search string
		by     content.Permission
		want   int
		denied bool
	}{
		"text with permission":     {search: "łódź", by: reader, want: 12},
		"field with permission":    {search: "number=40", by: reader, want: 1},
		"text without permission":  {search: "łódź"},
		"field without permission": {search: "number=40", denied: true},
		"error without permission": {search: "no such order", want: 12},
	} {
		got, err := r.Resend(t.Context(), messageapi.Resend{Query: &messageapi.MessageQuery{Search: c.search}, DryRun: true}, "ann", c.by)
		if len(got.Items) != c.want || (err != nil) != c.denied || c.denied && odb.KindOf(err) != odb.Denied {
			t.Errorf("%s: got %d messages and %v, want %d, denied: %t", name, len(got.Items), err, c.want, c.denied)
		}
	}
	byText := messageapi.Discard{Query: &messageapi.MessageQuery{Search: "łódź"}}
	if got, err := r.Discard(t.Context(), byText, "ann", content.Permission{}); err != nil || len(got.Items) != 0 {
		t.Errorf("a discard without permission got %+v and %v, want no messages", got.Items, err)
	}
	if _, err := r.Resend(t.Context(), messageapi.Resend{IDs: []string{"cid-040"}, DryRun: true, Edit: true}, "ann", content.Permission{}); odb.KindOf(err) != odb.Denied {
		t.Errorf("a correction without permission got %v, want a denial", err)
	}
	if got, err := r.Discard(t.Context(), byText, "ann", reader); err != nil || len(got.Items) != 12 {
		t.Errorf("a discard with permission got %d messages and %v, want 12", len(got.Items), err)
	}
}
