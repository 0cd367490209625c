package modbus

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

func TestBadFrameFailsOneRead(t *testing.T) {
	for want, damage := range map[string]func(q query, good []byte) []byte{
		"CRC is wrong":              func(_ query, good []byte) []byte { good[4]++; return good },
		"truncated after 5 of 7":    func(_ query, good []byte) []byte { return good[:5] },
		"bytes of noise":            func(query, []byte) []byte { return bytes.Repeat([]byte{0xAA}, 5000) },
		"from unit 2":               func(_ query, good []byte) []byte { return rtuFrame(2, good[1:5]) },
		"did not respond within 1s": func(q query, _ []byte) []byte { return q.frame },
		"{[7] 7 }":                  func(_ query, good []byte) []byte { return append(append([]byte{0}, good...), good...) },
	} {
		simulate(t, want, "rtu", func(_ *testing.T, s *simulator) {
			l := s.open("")
			s.readMany(l, probationReads)
			s.on(func(q query) { s.send(damage(q, s.response(q))) })
			s.want(s.read(l, "holding:7"), want)
			s.on(s.respond)
			s.want(s.read(l, "holding:9"), "{[9] 9 }")
		})
	}
}

// A unit loses, delays and rejects requests, callers leave, and the connection is edited.
func TestLateResponseIsNeverAnotherValue(t *testing.T) {
	testkit.NoRerun(t)
	random := testkit.Rand(t)
	simulate(t, "random", "rtu", func(t *testing.T, s *simulator) {
		queue, fates := make(chan query, 1000), random.Perm(1000)
		s.on(func(q query) { queue <- q })
		go func() {
			for n := 0; ; n++ {
				select {
				case q := <-queue:
					fate := fates[n%len(fates)]
					if elapse(10 * time.Millisecond); fate%10 == 0 {
						elapse(time.Duration(1000+2*fate) * time.Millisecond)
					}
					if fate%7 == 0 {
						s.reject(q, deviceBusy)
					} else if fate%11 != 0 {
						s.respond(q)
					}
				case <-t.Context().Done():
					return
				}
			}
		}()
		l, good := s.open(""), 0
		for address := 1; address <= 600; address++ {
			if random.IntN(10) == 0 {
				l.Close()
				l = s.open("")
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Duration(random.IntN(4000))*time.Millisecond)
			got, _ := l.ReadLive(ctx, 0, []string{fmt.Sprintf("holding:%d[%d]", address, 1+random.IntN(2))})
			if cancel(); got[0].Error != "" {
				continue
			}
			good++
			if int(got[0].Words[0]) != address {
				t.Fatalf("register %d got the value of %d", address, got[0].Words[0])
			}
		}
		if good < 150 {
			t.Errorf("only %d of 600 reads succeeded", good)
		}
	})
}

func TestRTUWrites(t *testing.T) {
	testkit.NoRerun(t)
	for name, c := range map[string]struct {
		echo    bool
		onWrite func(*simulator, query)
		status  int
	}{
		"confirmed":            {false, (*simulator).respond, 200},
		"echoed and confirmed": {true, (*simulator).respond, 200},
		"only echoed":          {true, func(*simulator, query) {}, 424},
		"echoed and rejected":  {true, func(s *simulator, q query) { s.reject(q, illegalValue) }, 502},
		"truncated":            {false, func(s *simulator, q query) { s.send(q.frame[:7]) }, 424},
		"unplugged":            {false, func(s *simulator, _ query) { s.socket().Close() }, 424},
		"confirmed late":       {false, func(s *simulator, q query) { elapse(1500 * time.Millisecond); s.respond(q) }, 424},
	} {
		simulate(t, name, "rtu", func(_ *testing.T, s *simulator) {
			s.on(func(q query) {
				if c.echo {
					s.send(q.frame)
				}
				if isWrite(q) {
					c.onWrite(s, q)
				} else {
					s.respond(q)
				}
			})
			l := s.open("")
			s.want([]int{s.write(l, 5), s.count(isWrite)}, fmt.Sprint([]int{c.status, 1}))
			s.want(s.read(l, "holding:9"), "{[9] 9 }")
		})
	}
	simulate(t, "after a late exception", "rtu", func(t *testing.T, s *simulator) {
		s.on(func(q query) {
			if q.address == 5 {
				elapse(1500 * time.Millisecond)
				s.reject(q, illegalValue)
				return
			}
			if q.unit == 1 {
				elapse(700 * time.Millisecond)
			}
			s.respond(q)
		})
		l := s.open("")
		s.want(s.write(l, 5), "424")
		l.ReadLive(t.Context(), 2, []string{"holding:0"}) // shows that there is no echo
		s.want(s.write(l, 6), "200")
	})
	simulate(t, "a unit that ignores the ping register", "rtu", func(_ *testing.T, s *simulator) {
		s.on(func(q query) {
			if q.address != 0 {
				s.respond(q)
			}
		})
		l := s.open("")
		s.want([]int{s.write(l, 5), s.count(isWrite), s.write(l, 5), s.count(isWrite)}, "[502 0 200 1]")
	})
}

func TestInvalidSettings(t *testing.T) {
	for settings, want := range map[string]string{
		`"modbus":{"framing":"rtu"}`:                                                  "is required",
		`"host":"h","modbus":{"framing":"rtu","unit":0}`:                              "broadcast",
		`"host":"h","modbus":{"framing":"rtu","max_open":2}`:                          "must be 1",
		`"host":"h","modbus":{"response_timeout":"1m"}`:                               "must not exceed",
		`"host":"h","modbus":{"pause":"1m"}`:                                          "must be less",
		`"modbus":{"serial":{"node":"a","device":"COM3"}}`:                            "framing",
		`"modbus":{"framing":"rtu","serial":{"device":"COM3"}}`:                       "name of the node",
		`"modbus":{"framing":"rtu","serial":{"node":"a","device":"ttyUSB0"}}`:         "absolute path",
		`"host":"h","modbus":{"framing":"rtu","serial":{"node":"a","device":"COM3"}}`: "must be empty",
	} {
		if _, err := decodeSpec("outgoing", `{"type":"modbus",`+settings+"}"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", settings, err, want)
		}
	}
}

func FuzzRTU(f *testing.F) {
	f.Add("holding:0:float32", rtuFrame(1, []byte{3, 4, 0x41, 0xaa, 0x66, 0x66}), byte(0))
	f.Add("input:9:string[1]", append(rtuFrame(1, newPDU(4, 9, 1)), rtuFrame(1, []byte{4, 2, 'a', 0xe4})...), byte(2))
	f.Add("coil:768[24]", rtuFrame(1, newPDU(1, 768, 24)), byte(2))
	f.Add("input:9:bit3", rtuFrame(1, []byte{0x84, 2}), byte(1))
	f.Fuzz(func(t *testing.T, text string, received []byte, echo byte) {
		r, err := parseRegister(text)
		if err != nil {
			return
		}
		a, state := attempt{request: readRequest(1, r.span), received: received}, echoState(echo%3)
		if other := distinctRead(a.request, r.span).span; other.size > other.table.maxRead || other.end() > 1<<16 {
			t.Errorf("%s is synchronized with the invalid read %s", text, other)
		}
		frame, _ := a.match(state)
		if frame == nil {
			_ = a.failure().Error()
			return
		}
		onlyEcho := state != echoAbsent && bytes.Equal(received, rtuFrame(1, a.pdu))
		if onlyEcho || !bytes.Contains(received, rtuFrame(1, frame[1:len(frame)-2])) {
			t.Fatalf("accepted % x from % x", frame, received)
		}
		if data, err := a.rtuData(frame); err == nil {
			if r.value(data, r.address, r.order); len(data) != r.bytes() {
				t.Errorf("got %d bytes for %s", len(data), text)
			}
		}
	})
}
