package readings

import (
	"bytes"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

func TestGapSurvivesRestartsAndExpires(t *testing.T) {
	t.Parallel()
	r := newRig(t, "disk")
	r.read(3)
	r.deliver()
	r.crash()
	r.shutDown()
	r.boot()
	r.wantGap(causeCrash, r.times[2], r.clock)
	r.clock = r.clock.Add(ReportGaps + time.Second)
	if r.store.maintain(); len(r.status().Gaps) > 0 {
		t.Errorf("got %v after a day", r.status().Gaps)
	}
}

// saveIfChanged stores the history if [Store.Run] would do so at once.
func (r *rig) saveIfChanged() {
	select {
	case <-r.store.changed:
		r.store.save()
	default:
	}
}

func TestCrashDoesNotShortenAGap(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		deliver int // messages before the last reading
		want    string
	}{"full": {0, "(at least 2 lost)"}, "draining": {3, "(at least 2 lost)"}, "drained": {40, "(%d lost)"}} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "disk")
			r.rules.MaxSize = 1 << 10
			r.start()
			var dropped []int
			for range 40 {
				if !r.read(1) {
					dropped = append(dropped, len(r.times))
				}
				r.saveIfChanged()
			}
			for range min(c.deliver, int(r.status().Waiting)) {
				r.settle(r.pop(), connector.Done)
			}
			r.read(1)
			r.saveIfChanged()
			r.crash()
			got, want := r.status().Gaps[0], strings.Replace(c.want, "%d", strconv.Itoa(len(dropped)), 1)
			if got.From.After(r.times[dropped[0]-1]) || got.To.Before(r.times[39]) || !strings.HasSuffix(got.String(), want) {
				t.Errorf("got %v, want it to last until %v %s", got, r.times[39], want)
			}
		})
	}
}

func TestOngoingGapSurvivesACrash(t *testing.T) {
	t.Parallel()
	r := newRig(t, "disk")
	r.StartGap(r.clock, "the device is unreachable")
	r.saveIfChanged()
	r.read(30)
	if r.crash(); !r.inGap(1) || !r.inGap(29) {
		t.Errorf("got %v, want the time before the crash", r.status().Gaps)
	}
}

func TestTakeoverReportsOnlyTheTimeWithoutAHolder(t *testing.T) {
	t.Parallel()
	r := newRig(t, "memory")
	r.Close()
	renewed := r.clock.Add(time.Hour)
	r.clock = renewed.Add(10 * time.Second)
	r.buffer.Standby(renewed)
	r.start()
	r.wantGap(causeTakeover, renewed, r.clock)
}

func TestDeletedChannelReportsItsBacklog(t *testing.T) {
	t.Parallel()
	r := newRig(t, "disk")
	r.read(3)
	r.Close()
	r.store.Apply(nil)
	r.store.maintain()
	r.wantGap(causeDeleted, r.times[0], r.clock)
	r.clock = r.clock.Add(ReportGaps + time.Second)
	r.store.maintain()
	if files := testkit.Glob(t, r.store.dir, "c1*"); len(files)+len(r.store.Statuses()) > 0 {
		t.Errorf("got %v and %v after a day", files, r.store.Statuses())
	}
}

func TestDeletedAndRestoredChannelRetainsItsGaps(t *testing.T) {
	t.Parallel()
	r := newRig(t, "disk")
	r.Gap(r.clock, r.clock, causeDelayed)
	r.Close()
	r.store.Apply(nil)
	r.store.maintain()
	r.wantGap(causeDelayed, r.clock, r.clock)
	r.store.channels["c1"] = odb.Named[*odb.ChannelSpec]{S: r.buffer.spec}
	r.store.maintain()
	r.wantGap(causeDelayed, r.clock, r.clock)
}

func TestDeletedChannelReportsItsBacklogAfterEarlierGaps(t *testing.T) {
	t.Parallel()
	r := newRig(t, "disk")
	r.Gap(r.clock, r.clock, causeDelayed)
	r.read(1)
	r.Close()
	r.store.Apply(nil)
	r.store.maintain()
	if g := r.status().Gaps; len(g) != 2 || g[0].Cause != causeDelayed || g[1].Cause != causeDeleted {
		t.Errorf("got the gaps %v, want the earlier one and the backlog", g)
	}
}

func TestReserveIsNotUsed(t *testing.T) {
	t.Parallel()
	r := newRig(t, "disk")
	r.read(1)
	r.diskFull = true
	if r.read(2); r.buffer.file.rows != 1 || len(r.status().Problems) != 1 {
		t.Errorf("got %d rows and %+v", r.buffer.file.rows, r.status())
	}
	r.diskFull = false
	if r.store.maintain(); r.buffer.file.rows != 3 || len(r.status().Problems) != 0 {
		t.Errorf("got %d rows and %+v", r.buffer.file.rows, r.status())
	}
}

func TestDeliveredBacklogFreesItsSpace(t *testing.T) {
	t.Parallel()
	r := newRig(t, "disk")
	r.Add(make([]byte, 5<<20))
	r.read(1)
	r.settle(r.pop(), connector.Done)
	r.store.maintain()
	info, err := os.Stat(r.buffer.path())
	if r.must(err); info.Size() > 1<<20 || len(r.deliver()) != 1 || len(r.status().Problems) > 0 {
		t.Errorf("got %d bytes and %+v", info.Size(), r.status())
	}
}

func TestDamagedFile(t *testing.T) {
	t.Parallel()
	const total = 200
	for name, c := range map[string]struct {
		damage  func([]byte) []byte
		atLeast int
	}{
		"bit":       {func(b []byte) []byte { b[10<<10-5] ^= 1; return b }, total - 1},
		"page":      {func(b []byte) []byte { clear(b[10<<10 : 11<<10]); return b }, total - 12},
		"truncated": {func(b []byte) []byte { return b[:15<<10] }, total / 4},
		"header":    {func(b []byte) []byte { clear(b[:100]); return b }, 0},
		"empty":     {func([]byte) []byte { return nil }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "disk")
			r.read(total)
			r.shutDown()
			content, err := os.ReadFile(r.buffer.path())
			if r.must(err); bytes.Contains(content, []byte("number")) {
				t.Error("the file is not encrypted")
			}
			r.must(os.WriteFile(r.buffer.path(), c.damage(content), 0o600))
			r.boot()
			r.read(1)
			got, s := r.deliver(), r.status()
			if len(got) <= c.atLeast || !slices.IsSorted(got) || len(s.Gaps) != 1 || len(s.Problems)+int(s.Waiting) > 0 {
				t.Fatalf("got %v and %+v", got, s)
			}
			for n := 1; n <= total+1; n++ {
				if !slices.Contains(got, n) && !r.inGap(n) {
					t.Errorf("reading %d is missing outside %v", n, s.Gaps)
				}
			}
		})
	}
}
