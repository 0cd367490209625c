package outcomes

import (
	"errors"
	"testing"

	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
)

func TestCrashDuringACorrectionGuardsTheOriginal(t *testing.T) {
	db, ctx := openODB(t), t.Context()
	once := func(tracker *Tracker) (finish func()) {
		tracker.BeginOnce(ctx, "payment", false)
		return func() { _ = tracker.EndOnce(ctx, "payment", false, false) }
	}
	write := func(tracker *Tracker) (finish func()) {
		end, err := tracker.RecordWrite(ctx, service.DeviceWrite{})
		if err != nil {
			t.Fatal(err)
		}
		return func() { end(service.WriteNotExecuted) }
	}
	for name, start := range map[string]func(*Tracker) func(){"once": once, "write": write} {
		correct := func() *Tracker {
			c := delivery()
			c.RepeatID, c.Exchange = name, &trace.Exchange{Details: &trace.Details{Correction: &trace.Correction{}}}
			return newStore(db, t.TempDir()).Track(c).(*Tracker)
		}
		checkOnOtherNode := func() error {
			_, err := newStore(db, t.TempDir()).CheckOriginal(ctx, messageapi.Message{CID: name, Service: "s", Source: "m"})
			return err
		}
		failed := correct()
		start(failed)()
		failed.End(ctx, true)
		if err := checkOnOtherNode(); err != nil {
			t.Errorf("%s: after a known outcome, got %v; want no error", name, err)
		}
		start(correct()) // the node then crashes
		if err := checkOnOtherNode(); !errors.Is(err, errCorrectionUnconfirmed) {
			t.Errorf("%s: after a crash, got %v; want %v", name, err, errCorrectionUnconfirmed)
		}
	}
}
