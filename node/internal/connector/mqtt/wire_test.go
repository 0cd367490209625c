package mqtt

import (
	"bytes"
	"io"
	"log/slog"
	"net"
	"runtime"
	"slices"
	"testing"

	"github.com/eclipse/paho.golang/packets"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

type replay struct {
	net.Conn
	from io.Reader
}

func (r replay) Read(p []byte) (int, error) { return r.from.Read(p) }
func (replay) Close() error                 { return nil }

type endless struct{}

func (endless) Read(p []byte) (int, error) { return len(p), nil }

func TestLargestPacketIsNotAllocated(t *testing.T) {
	const size = 1<<28 - 1
	head := []byte{0, 1, 'a', 0, 7}
	w := newWire(replay{from: io.MultiReader(
		bytes.NewReader(append(fixedHeader(typePublish<<4|2, size), head...)), io.LimitReader(endless{}, size-int64(len(head))),
		bytes.NewReader(fixedHeader(typePingResp<<4, 0)),
	)}, true, 1<<20)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	packet, err := packets.ReadPacket(w)
	runtime.ReadMemStats(&after)
	if err != nil {
		t.Fatal(err)
	}
	p := packet.Content.(*packets.Publish)
	if got, ok := w.skipped(p.Payload); !ok || got != size-len(head) || p.Topic != "a" || p.PacketID != 7 {
		t.Errorf("the substitute is %v with the size %d", p, got)
	}
	if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 16<<20 {
		t.Errorf("%d bytes were allocated", allocated)
	}
	if packet, err = packets.ReadPacket(w); err != nil || packet.Type != typePingResp {
		t.Errorf("the next packet is %v, %v", packet, err)
	}
}

func FuzzWire(f *testing.F) {
	f.Add([]byte{0x32, 6, 0, 1, 'a', 0, 1, 'x', 0xd0, 0, 0xe0, 1, 0x8e})
	f.Add([]byte{0x30, 0xff, 0xff, 0xff, 0x7f, 0xff, 0xff})
	f.Add([]byte("HTTP/1.1 400 Bad Request\r\n"))
	f.Fuzz(func(t *testing.T, input []byte) {
		w := newWire(replay{from: bytes.NewReader(input)}, true, 0)
		output, _ := io.ReadAll(w)
		if w.err() == nil || len(output) > len(input) {
			t.Errorf("%d bytes became %d, and the error is %v", len(input), len(output), w.err())
		}
	})
}

func TestMatches(t *testing.T) {
	topics := []string{"a", "a/", "a/b", "a/b/c", "b/b", "/b"}
	for filter, want := range map[string][]string{
		"#": topics, "a/#": {"a", "a/", "a/b", "a/b/c"}, "a/+": {"a/", "a/b"}, "+/b": {"a/b", "b/b", "/b"}, "a": {"a"}, "a/+/#": {"a/", "a/b", "a/b/c"},
	} {
		got := slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return !matches(filter, topic) })
		if !slices.Equal(got, want) {
			t.Errorf("%s matches %q, want %q", filter, got, want)
		}
	}
}

func TestRepeatedPacketIsDeliveredOnce(t *testing.T) {
	channel := connector.Subscription{Named: odb.Named[*odb.ChannelSpec]{S: &odb.ChannelSpec{MaxBody: 100, MaxInFlight: 1}}}
	s := &source{channel: channel, wire: newWire(replay{}, false, 100), log: slog.Default(), inFlight: map[uint16]bool{}}
	acks := 0
	receive := func() { s.receive(&message{qos: 1, packetID: 1, ack: func() error { acks++; return nil }}) }
	receive()
	receive()
	d, err := s.Next(t.Context())
	if err != nil || len(s.queue) != 0 {
		t.Fatalf("%v; %d more are queued", err, len(s.queue))
	}
	if err := d.Settle(t.Context(), connector.Done, nil); err != nil || acks != 1 {
		t.Fatalf("%v; %d acknowledgements", err, acks)
	}
	if receive(); len(s.queue) != 1 {
		t.Error("a new message with a reused packet ID was ignored")
	}
}
