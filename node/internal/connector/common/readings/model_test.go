package readings

import (
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// model is the list of readings that must still arrive.
type model struct {
	*rig
	waiting []int
	durable int // readings up to this number must survive a crash
	ids     map[int]string
	numbers map[string]int
	held    *connector.Delivery
}

func (m *model) poll() {
	if m.read(1) {
		m.waiting = append(m.waiting, len(m.times))
	} else if !m.inGap(len(m.times)) || len(m.waiting) < 10 {
		m.t.Fatalf("a reading was dropped with %d waiting and the gaps %v", len(m.waiting), m.status().Gaps)
	}
	if m.rules.Buffer == "disk" && !m.diskFull {
		m.durable = len(m.times)
	}
}

// step takes the next message, or settles the one that it has.
func (m *model) step(v connector.Verdict) {
	if m.held == nil {
		m.held = m.pop()
		return
	}
	got := m.decode(m.held)
	for i, r := range got {
		if i >= len(m.waiting) || m.waiting[i] != r.Number {
			m.t.Fatalf("got %s, want the start of %v", m.held.Body, m.waiting)
		}
		if r.ID != "" && m.ids[r.Number] == "" && m.numbers[r.ID] == 0 {
			m.ids[r.Number], m.numbers[r.ID] = r.ID, r.Number
		}
		if r.ID != "" && m.ids[r.Number] != r.ID {
			m.t.Fatalf("the ID of %+v has changed or is not unique", r)
		}
	}
	if v != connector.Returned {
		m.waiting = m.waiting[len(got):]
	}
	m.settle(m.held, v)
	m.held = nil
}

// restarted accepts only the loss of the newest readings, if they were not durable and are reported.
func (m *model) restarted() {
	left := min(int(m.status().Waiting), len(m.waiting))
	for _, n := range m.waiting[left:] {
		if n <= m.durable || !m.inGap(n) {
			m.t.Fatalf("reading %d is lost; durable up to %d; gaps %v", n, m.durable, m.status().Gaps)
		}
	}
	m.waiting, m.held = m.waiting[:left], nil
}

func TestRandomHistories(t *testing.T) {
	t.Parallel()
	random, steps := testkit.Rand(t), 1500
	if testkit.In(testkit.Chaos) {
		steps = 20_000
	}
	m := &model{rig: newRig(t, "disk"), ids: map[int]string{}, numbers: map[string]int{}}
	for range steps {
		switch n := random.IntN(100); {
		case n < 40:
			m.poll()
		case n < 90:
			m.step([]connector.Verdict{connector.Done, connector.Dead, connector.Returned}[n%3])
		case n < 95:
			m.rules = odb.ReadingRules{Buffer: []string{"memory", "disk"}[random.IntN(2)], MaxSize: 4 << (10 + random.IntN(5)), Batch: odb.Duration(time.Hour) * odb.Duration(random.IntN(2))}
			m.maxBody, m.held = 200<<random.IntN(4), nil
			m.start()
		case n < 98:
			m.diskFull = n == 97
			m.store.maintain()
			m.store.save()
		case n < 99:
			m.crash()
			m.restarted()
		default:
			if m.shutDown(); !m.diskFull {
				m.durable = len(m.times)
			}
			m.boot()
			m.restarted()
		}
		if got := m.status().Waiting; got != int64(len(m.waiting)) {
			t.Fatalf("%d readings wait, want %v", got, m.waiting)
		}
	}
	m.start()
	if got := m.deliver(); !slices.Equal(got, m.waiting) {
		t.Errorf("got %v, want %v", got, m.waiting)
	}
}
