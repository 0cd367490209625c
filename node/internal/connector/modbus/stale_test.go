package modbus

import (
	"encoding/binary"
	"fmt"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// faultyLine sends each response at its own time, so that responses overtake each other. A response has
// its address in the first register and, if the values change, a serial number in the second.
type faultyLine struct {
	*simulator
	changing bool
	serial   uint16
	wire     chan struct{} // held while a frame is sent
}

// on runs a script for one query at a time, although each connection has its own goroutine.
func (f *faultyLine) on(script func(query)) {
	turn := make(chan struct{}, 1)
	f.simulator.on(func(q query) {
		turn <- struct{}{}
		script(q)
		<-turn
	})
}

func (f *faultyLine) frame(q query) []byte {
	frame := f.response(q)
	f.serial++
	if f.changing && q.count > 1 {
		binary.BigEndian.PutUint16(frame[5:], f.serial)
	}
	return rtuFrame(q.unit, frame[1:len(frame)-2])
}

func (f *faultyLine) sendAfter(milliseconds int, frame []byte) {
	go func() {
		elapse(time.Duration(milliseconds) * time.Millisecond)
		f.wire <- struct{}{}
		f.send(frame)
		<-f.wire
	}()
}

func TestFaultyLineGivesNoWrongValue(t *testing.T) {
	testkit.NoRerun(t)
	random := testkit.Rand(t)
	for _, changing := range []bool{false, true} {
		simulate(t, fmt.Sprint("changing ", changing), "rtu", func(t *testing.T, s *simulator) {
			f := &faultyLine{simulator: s, changing: changing, wire: make(chan struct{}, 1)}
			f.on(func(q query) {
				switch frame, fate := f.frame(q), random.IntN(100); {
				case f.serial == 20 || f.serial > 20 && fate < 3: // duplicated
					f.sendAfter(20, frame)
					f.sendAfter(20+random.IntN(400), frame)
				case f.serial < 200 || fate >= 12:
					f.sendAfter(20, frame)
				case fate < 7: // late and overtaken
					f.sendAfter(200+random.IntN(600), frame)
				case fate == 7: // truncated
					f.sendAfter(20, frame[:5])
				}
			})
			l, good := s.open(`,"response_timeout":"200ms"`), 0
			for n := range 3000 {
				address := 100 + n%3*1000
				if got := s.read(l, fmt.Sprintf("holding:%d[2]", address))[0]; got.Error == "" {
					good++
					if int(got.Words[0]) != address {
						t.Errorf("read %d: register %d got the value of %d", n, address, got.Words[0])
					}
				}
			}
			if t.Log(good); good < 600 {
				t.Errorf("only %d of 3000 reads succeeded", good)
			}
		})
	}
}

func TestLateResponseInPlaceOfALostOne(t *testing.T) {
	simulate(t, "changing values", "rtu", func(_ *testing.T, s *simulator) {
		f, l := &faultyLine{simulator: s, changing: true}, s.open("")
		s.readMany(l, probationReads)
		var held []byte
		f.on(func(q query) {
			switch frame := f.frame(q); {
			case q.address == 2000:
				held = frame
			case q.address == 100 && held != nil:
				s.send(held)
				held = nil
			default:
				s.send(frame)
			}
		})
		s.read(l, "holding:2000[2]")
		s.want(s.read(l, "holding:100[2]"), string(errAmbiguous))
		elapse(staleTimeouts * time.Second)
		s.want(s.read(l, "holding:100[2]"), "{[100 ")
	})
}

func TestEqualValuesAreNotReadTwice(t *testing.T) {
	simulate(t, "a line without faults", "rtu", func(_ *testing.T, s *simulator) {
		s.on(func(q query) { q.address = 0; s.respond(q) })
		s.read(s.open(""), "holding:10", "holding:20", "holding:30")
		s.want([]int{s.count(func(q query) bool { return q.address >= 10 })}, "[3]")
	})
}

func TestSkippedRegisterIsReportedAsSkipped(t *testing.T) {
	simulate(t, "a silent unit", "tcp", func(_ *testing.T, s *simulator) {
		s.on(func(query) {})
		s.want(s.read(s.open(""), "holding:100", "holding:2000")[1], "in an earlier read, so this one was skipped")
	})
}
