package amqp

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"math"
	"net"
	"testing"
	"testing/iotest"
)

func contentHeader(bodySize uint64) []byte {
	frame := []byte{contentHeaderType, 0, 1, 0, 0, 0, 14, 0, 60, 0, 0}
	return append(binary.BigEndian.AppendUint64(frame, bodySize), 0, 0, 0xce)
}

func TestFrameReaderLowersOnlyBodySizes(t *testing.T) {
	// The body frame contains what looks like a content header.
	body := append(append([]byte{3, 0, 1, 0, 0, 0, 22}, contentHeader(1<<40)...), 0xce)
	in := bytes.Join([][]byte{contentHeader(100), body, contentHeader(1 << 40)}, nil)
	want := bytes.Join([][]byte{contentHeader(100), body, contentHeader(101)}, nil)
	got, err := io.ReadAll(newFrameReader(iotest.OneByteReader(bytes.NewReader(in)), bodyLimits{max: 100}, nil))
	if err != nil || !bytes.Equal(got, want) {
		t.Errorf("got %x, %v; want %x", got, err, want)
	}
}

func FuzzFrameReader(f *testing.F) {
	f.Add(contentHeader(1 << 40))
	f.Add(append([]byte{contentHeaderType, 0, 1, 0, 0, 0, 25, 0, 60, 18: 0, 0x20, 0, 0, 0, 0, 7, 1, 'a', 'A'}, 0, 0, 0, 0, 0xce))
	f.Fuzz(func(t *testing.T, in []byte) {
		got, err := io.ReadAll(newFrameReader(bytes.NewReader(in), bodyLimits{max: 100}, nil))
		if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) || len(got) > 3*len(in) {
			t.Errorf("read %d of %d bytes: %v", len(got), len(in), err)
		}
	})
}

func FuzzHeaders(f *testing.F) {
	f.Add([]byte(`{"a":[1,2.5,{"b":null}],"c":"d"}`))
	f.Fuzz(func(t *testing.T, in []byte) {
		var headers map[string]json.RawMessage
		if json.Unmarshal(in, &headers) != nil {
			return
		}
		table, err := tableFromJSON(headers)
		if err != nil {
			return
		}
		if _, err := json.Marshal(tableToJSON(table)); err != nil || table.Validate() != nil {
			t.Errorf("%s became %v: %v, %v", in, table, err, table.Validate())
		}
	})
}

func TestNonFiniteHeadersBecomeStrings(t *testing.T) {
	got, err := json.Marshal(valueToJSON([]any{math.NaN(), float32(math.Inf(1))}))
	if want := `["NaN","+Inf"]`; err != nil || string(got) != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}

func TestFrameReaderWaitsForLargeBodiesToSettle(t *testing.T) {
	closed, frame := make(chan struct{}), contentHeader(50)
	close(closed) // so waiting is an error
	r := newFrameReader(bytes.NewReader(append(contentHeader(10), frame...)), bodyLimits{max: 100, large: 10}, closed)
	for range maxLargeBodies {
		r.slots <- struct{}{}
	}
	if got, err := io.ReadAll(r); !errors.Is(err, net.ErrClosed) || !bytes.Equal(got, contentHeader(10)) {
		t.Errorf("got %x, %v; want only the small message", got, err)
	}
}
