package nodetest_test

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster/clock"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

// Three boxes were in a drawer for two months, longer than certificates last. Two of them
// wake up in 1970, and all become one cluster again.
func TestWakeUpIn1970(t *testing.T) {
	t.Parallel()
	if !isolated(t) {
		return
	}
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: builder.Binary(t), Nodes: 3, Net: nodetest.NewNet(t, 3), ODB: "replicated", Fixed: true})
	f.Change(f.Boxes[0])
	level(f, "the start")
	for _, b := range f.Boxes {
		b.Kill()
	}
	today := time.Now().AddDate(0, 2, 0).UTC()
	for i, shows := range []string{"1970-01-01T00:00:07Z", "1970-01-01T00:00:09Z", today.Format(time.RFC3339)} {
		f.Boxes[i].Env = []string{clock.TestVariable + "=" + shows}
	}
	f.Start(f.Boxes...)
	level(f, "two months without power")
	f.Change(f.Boxes[0])
	level(f, "a change by a box that woke up in 1970")
	s, err := f.Boxes[0].API.Call(t.Context(), statusapi.GetStatus, wire.None{})
	if err != nil || s.LastChange == nil || s.LastChange.At.Sub(today).Abs() > time.Hour {
		t.Errorf("the change was made at %+v, want about %s: %v", s.LastChange, today, err)
	}
	testkit.Eventually(t, "a word about both clocks", func() bool {
		all, err := f.Boxes[2].API.List(t.Context(), statusapi.ListProblems, wire.None{})
		told := 0
		for _, p := range all {
			if p.Kind == "clock" && strings.Contains(p.Reason, "it shows 1970-01-01 00:0") && strings.Contains(p.Reason, "the other nodes") {
				told++
			}
		}
		return err == nil && told == 2 && len(all) == 2
	})
}
