package consumer_test

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
)

func TestInterruptedWriteIsNotRepeated(t *testing.T) {
	testkit.NoRerun(t)
	for name, interrupt := range map[string]func(*rig){
		"timeout": func(*rig) {},
		"drain": func(r *rig) {
			ctx, cancel := context.WithTimeout(r.t.Context(), 30*time.Second)
			defer cancel()
			r.Leave(ctx)
			r.link.cut.Store(true) // the node leaves the replicated ODB
		},
		"lost lease": func(r *rig) {
			r.link.cut.Store(true)
			pass(time.Minute)
			r.link.cut.Store(false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				s, b := newStore("a", "b"), &broker{single: true}
				h := &handler{do: func(ctx context.Context, c *service.Call) error {
					c.BeginWrite("plc")
					<-ctx.Done()
					<-time.After(time.Second) // an engine needs time to stop
					return ctx.Err()
				}}
				b.publish("", "1")
				r := run(t, "a", s, b, h, `,"timeout":"2m"`)
				pass(time.Second)
				interrupt(r)
				pass(10 * time.Minute)
				wantList(t, "calls", h.calls(), "1")
				if got := s.deadLetters(); len(got) != 1 || got[0].Status != 424 || !strings.Contains(got[0].Error, "plc may have executed") {
					t.Errorf("the dead letters are %+v, want one with the status 424", got)
				}
				if _, _, left := b.counts(); left != 0 {
					t.Errorf("the broker still has %d messages", left)
				}
				if name != "drain" {
					b.publish("", "1")
					pass(10 * time.Minute)
					wantList(t, "calls after publishing it again", h.calls(), "1", "1")
				}
			})
		})
	}
}

func TestResolvedWriteIsRetried(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, h := &broker{}, &handler{do: func(_ context.Context, c *service.Call) error {
			c.BeginWrite("plc")()
			return errors.New("the device is busy")
		}}
		b.publish("", "1")
		run(t, "a", newStore("a"), b, h, `,"attempts":2`)
		pass(time.Minute)
		wantList(t, "calls", h.calls(), "1", "1")
	})
}

// Batch 1 makes an unconfirmed write. Whatever happens to batch 0, the next node must not repeat it.
func TestUnconfirmedBatchFailsItsFile(t *testing.T) {
	testkit.NoRerun(t)
	for name, tc := range map[string]struct {
		settings string
		first    error
	}{
		"sequential":                 {`,"file":{"settle":"0s","batch":1}`, nil},
		"parallel":                   {inParallel, nil},
		"earlier batch is retried":   {inParallel, errors.New("try again")},
		"earlier batch is rejected":  {inParallel, service.Errorf(422, "unknown_article", "no such article")},
		"node stops during the wait": {inParallel + `,"backoff":"4m"`, errors.New("try again")},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				dir, i := t.TempDir(), &importer{do: func(c *service.Call) error {
					if c.Message.Batch.Index == 0 {
						return tc.first
					}
					c.BeginWrite("plc")
					<-time.After(time.Millisecond) // batch 0 starts meanwhile
					return errors.New("no response")
				}}
				write(t, filepath.Join(dir, "a.csv"), "n\n0\n1\n2\n")
				a := start(t, "a", dir, typed{i}, tc.settings)
				pass(time.Minute)
				a.stop()
				start(t, "b", dir, typed{i}, tc.settings)
				pass(time.Minute)
				wantIndexes(t, i, 0, 1)
				wantErrorFile(t, dir, "batch 1 (lines 3 to 3)", "plc may have executed")
			})
		})
	}
}
