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
		good++
		if int(got[0].Words[0]) != address {
			s.t.Fatalf("register %d got the value of %d", address, got[0].Words[0])
		}
	}
	return good
}

func TestUnitDropsStallsRepeatsAndReorders(t *testing.T) {
	testkit.NoRerun(t)
	random := testkit.Rand(t)
	restarts := random.Perm(100)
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
				elapse(time.Duration([]int{2, 36, 200}[random.IntN(3)]) * time.Second)
				calm = time.Now().Add(time.Minute)
			case fate < 20 && len(held) > 0:
				i := random.IntN(len(held))
				s.respond(held[i])
				held = append(held[:i], held[i+1:]...)
				elapse(50 * time.Millisecond)
			case fate >= 97:
				s.respond(q)
				elapse(30 * time.Millisecond)
			}
			s.respond(q)
		})
		l := s.open("")
		if good := s.readMany(l, 2000); good < 200 {
			t.Errorf("only %d of 2000 reads succeeded", good)
		}
		good := 0
		for _, n := range restarts {
			l = s.restart(l)
			good += s.readMany(l, 1+n%40)
		}
		if good < 100 {
			t.Errorf("only %d reads succeeded between restarts", good)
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

func TestConfirmationEndsForARepeatedRead(t *testing.T) {
	simulate(t, "late", "rtu", func(_ *testing.T, s *simulator) {
		s.queued(func(q query) {
			if q.address == 99 {
				elapse(1500 * time.Millisecond)
			}
			s.respond(q)
		})
		l, all := s.open(""), func(query) bool { return true }
		s.readMany(l, probationReads)
		s.read(l, "holding:99")
		for range probationReads + 1 {
			s.read(l, "holding:7")
		}
		before := s.count(all)
		for range 9 {
			s.want(s.read(l, "holding:7"), "{[7] 7 }")
		}
		s.want([]int{s.count(all) - before}, "[9]")
	})
}

// restart returns the link of a new process.
func (s *simulator) restart(l *link) *link {
	l.Close()
	s.connector = New()
	return s.open("")
}

func TestRestartDuringAStall(t *testing.T) {
	testkit.NoRerun(t)
	for n := range 30 {
		simulate(t, fmt.Sprint("case", n), "rtu", func(_ *testing.T, s *simulator) {
			s.queued(func(q query) {
				if elapse(time.Duration(n/15) * 400 * time.Millisecond); q.address == 99 {
					elapse(14 * time.Second)
				}
				s.respond(q)
			})
			l := s.open("")
			s.readMany(l, probationReads)
			s.read(l, "holding:99")
			s.readMany(l, n%15)
			l = s.restart(l)
			s.readMany(l, 30)
			s.want(s.readMany(l, 9), "9")
		})
	}
}

func TestReorderedResponseToAnotherNode(t *testing.T) {
	testkit.NoRerun(t)
	for name, reopen := range map[string]func(*simulator, *link) *link{
		"restart":  (*simulator).restart,
		"edit":     func(s *simulator, l *link) *link { l.Close(); return s.open("") },
		"takeover": func(s *simulator, l *link) *link { s.poll(l, 1, ""); return l },
	} {
		simulate(t, name, "rtu", func(_ *testing.T, s *simulator) {
			l := s.open("")
			s.readMany(l, probationReads)
			s.queued(func(q query) {
				if q.address == 6 {
					s.respond(query{unit: 1, function: 3, address: 99, count: 1})
					elapse(50 * time.Millisecond)
				}
				s.respond(q)
			})
			s.want(s.readMany(reopen(s, l), 9), "8")
		})
	}
}
