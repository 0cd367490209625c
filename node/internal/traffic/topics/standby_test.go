package topics_test

import (
	"fmt"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/topics"
)

func TestStandbyWhileAnotherNodeHoldsTheLease(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	r := newRig(t, nil, topics.Config{}, c)
	held, err := r.db.TakeLease(t.Context(), "topic/"+c.ID, "other 1", time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	s := r.receive(c)
	elector := s.(connector.Elector)
	if _, _, standby := elector.Standby(); standby {
		t.Error("an idle subscription is on standby")
	}
	r.publish("1")
	testkit.Succeeds(t, func() error {
		if holder, since, standby := elector.Standby(); !standby || holder != "other" || since.IsZero() {
			return fmt.Errorf("standby is %v for %q since %v", standby, holder, since)
		}
		return nil
	})
	if err := r.db.ReleaseLease(t.Context(), held); err != nil {
		t.Fatal(err)
	}
	d := r.next(s, "1")
	if _, _, standby := elector.Standby(); standby {
		t.Error("the consumer is on standby")
	}
	r.settle(connector.Done, d)
}

// The lease lasts an hour, and the polls always show progress, so only the holder's hint can end the standby.
func TestStandbyDoesNotReadTheLeaseOfAnActiveHolder(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	nodes := newCluster(t, topics.Config{}, c, "holder", "standby")
	holder, standby := nodes[0], nodes[1]
	holder.publish("1")
	testkit.Eventually(t, "the publication's hint arrives", func() bool { return standby.hints.Load() > 0 })
	held := holder.receive(c)
	holder.next(held, "1")
	standby.contended.Store(true) // which also raises the number of removed messages
	standby.awaitPolls()
	waiting := standby.receive(c)
	testkit.Eventually(t, "the holder is known", func() bool {
		name, _, _ := waiting.(connector.Elector).Standby()
		return name == "holder"
	})
	standby.awaitPolls() // so that the source has seen the progress
	before := standby.leaseReads.Load()
	for range 15 { // longer than the interval of reads
		standby.awaitPolls()
	}
	if reads := standby.leaseReads.Load() - before; reads > 0 {
		t.Errorf("the lease was read %d times", reads)
	}
	if err := held.Close(); err != nil {
		t.Fatal(err)
	}
	standby.settle(connector.Done, standby.next(waiting, "1"))
}
