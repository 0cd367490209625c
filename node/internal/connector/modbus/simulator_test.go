package modbus

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// simulator is a gateway or an RTU converter in virtual time. A register contains its address.
type simulator struct {
	connector.Host
	t         *testing.T
	framing   string
	connector Connector
	store     *readings.Store

	mu      sync.Mutex
	script  func(q query)
	conn    net.Conn // the newest, which gets all responses
	queries []query
}

// query is a request as the device sees it.
type query struct {
	frame          []byte
	unit, function byte
	address, count int
	at             time.Time
}

func simulate(t *testing.T, name, framing string, test func(*testing.T, *simulator)) {
	t.Run(name, func(t *testing.T) {
		testkit.Bubble(t, func(t *testing.T) {
			s := &simulator{t: t, framing: framing, connector: New()}
			s.script, s.store = s.respond, readings.NewStore("", time.Now, s.Log())
			t.Cleanup(func() { elapse(time.Hour) })
			test(t, s)
		})
	})
}

func elapse(d time.Duration) {
	<-time.After(d) // virtual time
}

func (*simulator) Name() string      { return "plc" }
func (*simulator) Log() *slog.Logger { return slog.New(slog.DiscardHandler) }

func (s *simulator) Dial(context.Context, string, string) (net.Conn, error) {
	near, far := net.Pipe()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conn = far
	go func() {
		for {
			frame := make([]byte, 300)
			n, err := far.Read(frame)
			if err != nil {
				return
			}
			b := frame[map[string]int{"tcp": 6}[s.framing]:]
			q := query{frame[:n], b[0], b[1], int(binary.BigEndian.Uint16(b[2:])), int(binary.BigEndian.Uint16(b[4:])), time.Now()}
			s.mu.Lock()
			script := s.script
			s.queries = append(s.queries, q)
			s.mu.Unlock()
			script(q)
		}
	}()
	return pipeSocket{near}, nil
}

// pipeSocket fails like a socket after it is closed.
type pipeSocket struct{ net.Conn }

func (p pipeSocket) Read(b []byte) (int, error) {
	n, err := p.Conn.Read(b)
	if errors.Is(err, io.ErrClosedPipe) {
		err = net.ErrClosed
	}
	return n, err
}

func (s *simulator) on(script func(query)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.script = script
}

func (s *simulator) socket() net.Conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.conn
}

func (s *simulator) send(data []byte) {
	for part := range slices.Chunk(data, 3) {
		s.socket().Write(part)
	}
}

func (s *simulator) wrap(q query, pdu []byte) []byte {
	if s.framing == framingRTU {
		return rtuFrame(q.unit, pdu)
	}
	return request{unit: q.unit, pdu: pdu}.frame(binary.BigEndian.Uint16(q.frame))
}

func (s *simulator) response(q query) []byte {
	if q.function > 4 {
		return s.wrap(q, newPDU(q.function, q.address, q.count))
	}
	pdu := []byte{q.function, byte(2 * q.count)}
	for i := range q.count {
		pdu = binary.BigEndian.AppendUint16(pdu, uint16(q.address+i))
	}
	return s.wrap(q, pdu)
}

func (s *simulator) respond(q query) { s.send(s.response(q)) }

func (s *simulator) reject(q query, e exception) {
	s.send(s.wrap(q, []byte{q.function | exceptionFlag, byte(e)}))
}

func (s *simulator) count(match func(query) bool) (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, q := range s.queries {
		if match(q) {
			n++
		}
	}
	return n
}

func isWrite(q query) bool { return q.function > 4 }

func decodeSpec(kind, text string) (odb.Spec, error) {
	if err := connector.Declare([]connector.Connector{Connector{}}); err != nil {
		return nil, err
	}
	return odb.Decode(kind, []byte(text))
}

func (s *simulator) open(settings string) *link {
	spec, err := decodeSpec("outgoing", fmt.Sprintf(`{"type":"modbus","host":"127.0.0.1","modbus":{"writable":true,"framing":%q%s}}`, s.framing, settings))
	if err != nil {
		s.t.Fatal(err)
	}
	l, err := s.connector.Open(spec.(*odb.OutgoingSpec), s)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { l.Close() })
	return l.(*link)
}

// poll polls a unit each second until the test ends.
func (s *simulator) poll(l *link, unit int, more string) connector.Source {
	spec, err := decodeSpec("channel", fmt.Sprintf(`{"transport":"modbus","connection":"plc","service":"s","modbus":{"unit":%d,"registers":{"n":"input:7"}}%s}`, unit, more))
	if err != nil {
		s.t.Fatal(err)
	}
	channel := odb.Named[*odb.ChannelSpec]{S: spec.(*odb.ChannelSpec)}
	channel.ID = fmt.Sprint("unit", unit)
	source, err := l.Receive(s.t.Context(), connector.Subscription{Named: channel, Buffer: s.store.Buffer(channel)})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { source.Close() })
	return source
}

func (s *simulator) want(got any, part string) {
	s.t.Helper()
	if source, ok := got.(connector.Inspector); ok {
		got = source.Inspect(s.t.Context())
	}
	if !strings.Contains(fmt.Sprint(got), part) {
		s.t.Errorf("got %v, want %q", got, part)
	}
}

// shownValue has the exported fields of a [LiveValue].
type shownValue struct {
	Words []uint16
	Value any
	Error string
}

func (s *simulator) read(l *link, registers ...string) (shown []shownValue) {
	values, _ := l.ReadLive(s.t.Context(), 0, registers)
	for _, v := range values {
		shown = append(shown, shownValue{v.Words, v.Value, v.Error})
	}
	return shown
}

// write returns the status of a write with function 6.
func (s *simulator) write(l *link, address int) int {
	args := &writeArgs{Table: "holding", Address: &address, Values: []number{1}}
	args.Read(writeOp)
	if _, err := write(s.t.Context(), l, new(service.Call), args); err != nil {
		return service.AsError(err).Status
	}
	return 200
}
