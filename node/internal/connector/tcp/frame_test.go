package tcp

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"signalbox.internal/build/testkit"
)

var framings = []framing{{framingMLLP, 0}, {framingLine, 0}, {framingLength, 1}, {framingLength, 2}, {framingLength, 3}, {framingLength, 4}}

// readAll returns each frame's data, or "!" and its defect.
func readAll(f framing, from io.Reader, limit int) (all []string) {
	for r := newFrameReader(f, from, limit); r.await() == nil; {
		got := r.read()
		if got.defect == nil {
			all = append(all, string(got.data))
		} else {
			all = append(all, "!"+got.defect.Error())
		}
		if got.last {
			break
		}
	}
	return all
}

func TestReadFrames(t *testing.T) {
	t.Parallel()
	mllp, line, length := framings[0], framings[1], framings[3]
	for name, tc := range map[string]struct {
		framing
		stream string
		want   []string // a defect is matched by its start
	}{
		"MLLP in one packet":  {mllp, "\x0ba\r\x1c\r\r\n\x0bb\x1c\r", []string{"a\r", "b"}},
		"MLLP at the limit":   {mllp, "\x0b12345\x1c\r\x0b123456\x1c\r\x0bc\x1c\r", []string{"12345", "!the frame is too large", "c"}},
		"MLLP after garbage":  {mllp, "xx\x0ba\x1c\r", []string{"!the data does not start", "a"}},
		"MLLP without an end": {mllp, "\x0ba\x0bb\x1c\r", []string{"!the next MLLP frame", "b"}},
		"MLLP stray end byte": {mllp, "\x0ba\x1cb\x1c\r\x0bc\x1c\r", []string{"!the frame contains", "c"}},
		"MLLP truncated":      {mllp, "\x0ba\x1c", []string{"!the connection was closed"}},
		"lines":               {line, " a\r\n\nb\n", []string{" a", "b"}},
		"lines at the limit":  {line, "12345\r\n123456\nc\n", []string{"12345", "!the frame is too large", "c"}},
		"line truncated":      {line, "a\nb", []string{"a", "!the connection was closed"}},
		"length":              {length, "\x00\x02\n\x0b\x00\x00\x00\x0512345", []string{"\n\x0b", "", "12345"}},
		"length too large":    {length, "\x00\x06123456\x00\x01a", []string{"!the frame is too large"}},
		"length truncated":    {length, "\x00\x02a", []string{"!the connection was closed"}},
	} {
		for _, from := range []io.Reader{strings.NewReader(tc.stream), iotest.OneByteReader(strings.NewReader(tc.stream))} {
			got := readAll(tc.framing, from, 5)
			if !slices.EqualFunc(got, tc.want, func(a, b string) bool { return a == b || strings.HasPrefix(b, "!") && strings.HasPrefix(a, b) }) {
				t.Errorf("%s: got %q, want %q", name, got, tc.want)
			}
		}
	}
}

// A message is either rejected by wrap or received unchanged.
func TestFramesRoundTrip(t *testing.T) {
	t.Parallel()
	r := testkit.Rand(t)
	for range 600 {
		f := framings[r.IntN(len(framings))]
		var stream []byte
		var want []string
		for range 5 {
			message := bytes.Repeat([]byte{'a'}, []int{0, 0, 254, 4094, 9000}[r.IntN(5)])
			for range r.IntN(4) {
				message = slices.Insert(message, r.IntN(len(message)+1), "\x00\x0b\x1c\r\n \xff"[r.IntN(7)])
			}
			if frame, err := f.wrap(message); err == nil {
				stream, want = append(stream, frame...), append(want, string(message))
			}
		}
		if got := readAll(f, iotest.HalfReader(bytes.NewReader(stream)), 9003); !slices.Equal(got, want) {
			t.Fatalf("%v: got %.20q, want %.20q", f, got, want)
		}
	}
}

// Frames respect the limit and do not depend on how the stream is split into packets, and every
// HL7 frame can be acknowledged.
func FuzzFrames(f *testing.F) {
	f.Add([]byte("\x0bMSH|^~\\&|A|\xff|||||ADT|1\rPID\x1c\r\x0b\x1cx\x0b"), uint8(0), uint8(60))
	f.Add([]byte("a\r\n\nbbbbb\nc"), uint8(1), uint8(4))
	f.Add([]byte("\x00\x01a\xff\xff"), uint8(3), uint8(9))
	f.Fuzz(func(t *testing.T, stream []byte, kind, limit uint8) {
		framing := framings[int(kind)%len(framings)]
		whole := readAll(framing, bytes.NewReader(stream), int(limit))
		if split := readAll(framing, iotest.OneByteReader(bytes.NewReader(stream)), int(limit)); !slices.Equal(whole, split) {
			t.Fatalf("got %q at once, and %q byte by byte", whole, split)
		}
		s := &source{channelSettings: &channelSettings{Framing: framingMLLP, AckMode: ackOriginal}}
		for _, data := range whole {
			if !strings.HasPrefix(data, "!") && len(data) > int(limit) {
				t.Fatalf("%q exceeds %d bytes", data, limit)
			}
			if newHL7Responder(s, []byte(data)).reply(outcome{}) == nil {
				t.Fatalf("%q has no acknowledgement", data)
			}
		}
	})
}
