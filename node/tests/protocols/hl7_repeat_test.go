package protocols_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
)

// An operator who resends the failed messages must not deliver one that its sender has repeated successfully.
func TestRepeatResolvesItsDeadLetter(t *testing.T) {
	t.Parallel()
	n, w := startWard(t, nodetest.Options{})
	p := dial(t, listen(t, n, "adt", "", ""))
	p.send(admit("1", "Broken"), admit("1", "Unknown"))
	p.expect("MSA|AR|1")
	p.expect("MSA|AE|1")
	unresolvedMessages(t, n, 2)

	w.repaired.Store(true)
	p.send(admit("1", "Broken"))
	p.expect("MSA|AA|1")
	if left := unresolvedMessages(t, n, 1); len(left["ward.unknown"]) != 1 {
		t.Errorf("got %+v; want the other message with that control ID", left)
	}
	page, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: "adt"})
	if err != nil || len(page.Items) != 2 || page.Items[0].State != messageapi.MessageResolved {
		t.Errorf("got %+v, %v; want a resolved and an unresolved message", page.Items, err)
	}
	w.await(t, "Broken")
}

func TestStopResolvesTheDeadLetterOfARepeat(t *testing.T) {
	t.Parallel()
	o := nodetest.Options{Dir: testkit.DataDir(t)}
	n, w := startWard(t, o)
	address := listen(t, n, "adt", "", "")
	p := dial(t, address)
	p.send(admit("1", "Broken"))
	p.expect("MSA|AR|1")
	w.repaired.Store(true)
	p.send(admit("1", "Broken"))
	p.expect("MSA|AA|1")
	if err := errors.Join(p.Close(), n.Stop()); err != nil {
		t.Fatal(err)
	}

	n, w = startWard(t, o)
	unresolvedMessages(t, n, 0)
	p = dial(t, address)
	p.send(admit("1", "Broken"))
	p.expect("MSA|AR|1")
	wantResendOnlyByID(t, n, w)
}

func TestAnotherNodeKnowsADeliveredMessage(t *testing.T) {
	t.Parallel()
	first, w := startWard(t, nodetest.Options{})
	p := dial(t, listen(t, first, "adt", "", "body: hl7, service: ward, nodes: "+first.Name))
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	w.repaired.Store(true)
	p.send(admit("1", "Broken"))
	p.expect("MSA|AA|1")
	w.repaired.Store(false)
	p.send(admit("1", "Broken"))
	p.expect("MSA|AR|1")
	unresolvedMessages(t, first, 1)
	testkit.Succeeds(t, func() error { // until the new node knows the first
		out, err := nodetest.NewClient(t, second.Control, second.CA, first.Token).Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &messageapi.MessageQuery{Unresolved: true}, DryRun: true}))
		if err != nil || len(out.Items) != 1 {
			return fmt.Errorf("got %+v: %w", out, err)
		}
		if out.Items[0].Delivered.IsZero() {
			t.Fatalf("got %+v; want the time of the delivery", out.Items[0])
		}
		return nil
	})
}

// wantResendOnlyByID checks the resends of the only failed message, which was delivered before.
func wantResendOnlyByID(t *testing.T, n *nodetest.Node, w *ward) {
	t.Helper()
	var id string
	for _, messages := range unresolvedMessages(t, n, 1) {
		id = messages[0].ID
	}
	w.repaired.Store(true)
	for _, step := range []struct {
		request messageapi.Resend
		outcome string
	}{
		{messageapi.Resend{Query: &messageapi.MessageQuery{Unresolved: true}}, "skipped"},
		{messageapi.Resend{IDs: []string{id}, SkipResolved: true}, "skipped"},
		{messageapi.Resend{IDs: []string{id}, DryRun: true}, "waiting"},
		{messageapi.Resend{IDs: []string{id}}, "done"},
	} {
		out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(step.request))
		if err != nil || len(out.Items) != 1 {
			t.Fatalf("%+v: got %+v, %v", step.request, out, err)
		}
		if r := out.Items[0]; r.Outcome != step.outcome || !r.MayRepeat || r.Delivered.IsZero() || !strings.Contains(r.Error+r.Warning, "already succeeded") {
			t.Errorf("%+v: got %+v; want %s with a warning", step.request, r, step.outcome)
		}
	}
	w.await(t, "Broken")
}

// A crash leaves the state file as it is while the node runs. An earlier release has written none.
func TestResendWarnsAfterLostSuccesses(t *testing.T) {
	t.Parallel()
	o := nodetest.Options{Dir: testkit.DataDir(t)}
	n, _ := startWard(t, o)
	p := dial(t, listen(t, n, "adt", "", ""))
	p.send(admit("1", "Broken"))
	p.expect("MSA|AR|1")
	unresolvedMessages(t, n, 1)
	file := filepath.Join(o.Dir, datadir.Delivered)
	running := kittest.Must(os.ReadFile(file))(t)
	_ = p.Close()
	for _, step := range []struct {
		name   string
		change func() error
		warns  bool
	}{
		{"clean stop", func() error { return nil }, false},
		{"crash", func() error { return os.WriteFile(file, running, 0o600) }, true},
		{"upgrade", func() error { return os.Remove(file) }, true},
	} {
		if err := errors.Join(n.Stop(), step.change()); err != nil {
			t.Fatal(err)
		}
		n, _ = startWard(t, o)
		out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &messageapi.MessageQuery{Unresolved: true}, DryRun: true}))
		if err != nil || len(out.Items) != 1 {
			t.Fatalf("%s: got %+v, %v", step.name, out, err)
		}
		if r := out.Items[0]; (r.Outcome == "skipped") != step.warns || strings.Contains(r.Error, "may have been delivered") != step.warns {
			t.Errorf("%s: got %+v; want the filter to skip it: %t", step.name, r, step.warns)
		}
		out = kittest.Must(n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{out.Items[0].ID}, DryRun: true})))(t)
		if r := out.Items[0]; r.Outcome != "waiting" || r.MayRepeat != step.warns || strings.Contains(r.Warning, "may have been delivered") != step.warns {
			t.Errorf("%s: got %+v; want a warning: %t", step.name, r, step.warns)
		}
	}
}
