package protocols_test

import (
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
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
	page, err := n.API.Messages(t.Context(), client.MessageQuery{Channel: "adt"})
	if err != nil || len(page.Items) != 2 || page.Items[0].State != api.MessageResolved {
		t.Errorf("got %+v, %v; want a resolved and an unresolved message", page.Items, err)
	}
	w.await(t, "Broken")
}
