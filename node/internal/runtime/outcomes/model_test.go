package outcomes

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/outcomeapi"
)

// program is a random service, and the device that it writes to. A write is identified by its index.
type program struct {
	random   *rand.Rand
	values   []int
	interval int  // between checkpoints; 0: none
	finally  bool // the last write also follows an error
	once     bool
	sensor   bool // each attempt reads another value

	checkpoint, losses int
	received           []int
	stoppedAt          int
}

func (p *program) write(t *testing.T, tracker *Tracker, i int, mayLose bool) bool {
	t.Helper()
	end, err := tracker.RecordWrite(t.Context(), service.DeviceWrite{Service: "s", Value: []byte{byte(p.values[i])}})
	if end == nil {
		return err == nil
	}
	lost := mayLose && p.losses > 0 && p.random.IntN(3) == 0
	if !lost || p.random.IntN(2) == 0 {
		p.received = append(p.received, i)
	}
	if lost {
		p.losses--
		end(service.WriteUnknown)
		return false
	}
	end(service.WriteExecuted)
	return true
}

func (p *program) run(t *testing.T, tracker *Tracker) (done bool) {
	t.Helper()
	if p.once {
		tracker.BeginOnce(t.Context(), "k", false)
	}
	tracker.Observe("kv.get", nil, p.checkpoint)
	if p.sensor {
		tracker.Observe("modbus.read", nil, p.random.Int())
	}
	done = true
	last := len(p.values) - 1
	for i := p.checkpoint; i <= last && done; i++ {
		p.stoppedAt, done = i, p.write(t, tracker, i, true)
		if done && p.interval > 0 && (i+1)%p.interval == 0 {
			p.checkpoint = i + 1
			tracker.Observe("kv.set", nil, nil)
		}
	}
	if p.finally && p.stoppedAt < last {
		p.write(t, tracker, last, false)
	}
	if done = tracker.EndOnce(t.Context(), "k", done, false) == nil && done; done {
		tracker.Completed(t.Context(), "k")
	}
	done = done && tracker.checkReturn(t.Context()) == nil
	tracker.End(t.Context(), !done)
	return done
}

// happened is the truthful operator, for whom a final write counts only after all others.
func (p *program) happened() bool {
	if last := len(p.values) - 1; p.stoppedAt == last {
		return p.received[len(p.received)-1] == last
	}
	return slices.Contains(p.received, p.stoppedAt)
}

func TestDoneMeansExactlyTheIntendedWrites(t *testing.T) {
	testkit.NoRerun(t)
	s := newStore(openODB(t), t.TempDir())
	s.hasDevices.Store(true)
	for seed := range 100 {
		r, c := rand.New(rand.NewPCG(uint64(seed), 0)), delivery()
		p := &program{random: r, interval: r.IntN(3), finally: r.IntN(3) == 0, once: r.IntN(3) == 0, sensor: r.IntN(3) == 0, losses: 2}
		var want []int
		for i := range 2 + r.IntN(5) {
			p.values, want = append(p.values, r.IntN(1+seed%3)), append(want, i)
		}
		last := len(want) - 1
		c.Message.ID = strconv.Itoa(seed)
		if p.finally {
			p.values[last] = 9
		}
		for n, call := 0, c; !p.run(t, s.Track(call).(*Tracker)); n, call = n+1, resendOf(c) {
			record, decide := listLost(t, s, 1)[0], s.Release
			if p.happened() {
				decide = s.Settle
			}
			if _, err := decide(t.Context(), outcomeapi.OnceDecision{Key: record.Key, Version: record.Version}); err != nil || n > 40 {
				t.Fatalf("seed %d, decision %d: %+v: %v", seed, n, p, err)
			}
		}
		got := slices.Clone(p.received)
		n := len(got) - 1
		if p.finally { // each interrupted attempt has rightly sent it too
			got = append(slices.DeleteFunc(got[:n], func(i int) bool { return i == last }), p.received[n])
		}
		if !slices.Equal(got, want) {
			t.Errorf("seed %d: %+v", seed, p)
		}
	}
}
