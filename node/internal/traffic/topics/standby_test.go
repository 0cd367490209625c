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
