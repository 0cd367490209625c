package modbus

import (
	"fmt"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// queued gives the simulator an unlimited queue of requests, which it handles one at a time.
func (s *simulator) queued(handle func(query)) {
	queue := make(chan query, 10000)
	s.on(func(q query) { queue <- q })
	go func() {
		for {
			select {
			case q := <-queue:
				elapse(40 * time.Millisecond)
				handle(q)
			case <-s.t.Context().Done():
				return
			}
		}
	}()
}

// readMany reads different registers in two sizes, and returns how many had a value.
func (s *simulator) readMany(l *link, n int) (good int) {
	for address := 1; address <= n; address++ {
		got, _ := l.ReadLive(s.t.Context(), 0, []string{fmt.Sprintf("holding:%d[%d]", address, 1+address%3/2)})
		if got[0].Error != "" {
			continue
		}
		if good++; int(got[0].Words[0]) != address {
			s.t.Fatalf("register %d got the value of %d", address, got[0].Words[0])
		}
	}
	return good
}

func TestUnitDropsStallsAndReorders(t *testing.T) {
	testkit.NoRerun(t)
	random := testkit.Rand(t)
	simulate(t, "random", "rtu", func(t *testing.T, s *simulator) {
		var held []query
		var calm time.Time
		s.queued(func(q query) {
			switch fate := random.IntN(100); {
			case fate < 3:
				return
			case fate < 8:
				held = append(held, q)
				return
			case fate == 8 && time.Now().After(calm):
				elapse([]time.Duration{2, 36, 200}[random.IntN(3)] * time.Second)
				calm = time.Now().Add(time.Minute)
			case fate < 20 && len(held) > 0:
				i := random.IntN(len(held))
				s.respond(held[i])
				held = append(held[:i], held[i+1:]...)
				elapse(50 * time.Millisecond)
			}
			s.respond(q)
		})
		if good := s.readMany(s.open(""), 2000); good < 200 {
			t.Errorf("only %d of 2000 reads succeeded", good)
		}
	})
}

func TestUnitRecoversAfterADay(t *testing.T) {
	simulate(t, "off", "rtu", func(t *testing.T, s *simulator) {
		l := s.open("")
		s.on(func(query) {})
		for range 24 {
			s.readMany(l, 30)
			elapse(time.Hour)
		}
		s.queued(s.respond)
		start := time.Now()
		if good := s.readMany(l, 6); good != 6 || time.Since(start) > 5*time.Second {
			t.Errorf("%d of 6 reads succeeded in %s", good, time.Since(start))
		}
	})
}

func TestConfirmationEndsWhenNoResponseIsMissing(t *testing.T) {
	simulate(t, "late", "rtu", func(_ *testing.T, s *simulator) {
		s.queued(func(q query) {
			if q.address == 99 {
				elapse(1500 * time.Millisecond)
			}
			s.respond(q)
		})
		l, all := s.open(""), func(query) bool { return true }
		s.read(l, "holding:99")
		s.readMany(l, 3)
		before := s.count(all)
		s.want([]int{s.readMany(l, 9), s.count(all) - before}, "[9 9]")
	})
}
