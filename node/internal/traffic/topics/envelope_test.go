package topics

import (
	"bytes"
	"testing"
)

func FuzzDecode(f *testing.F) {
	f.Add([]byte("\x01\x00\x00\x00\x0a{\"id\":\"1\"}[1]"))
	f.Add([]byte("\x01\xff\xff\xff\xff{}"))
	f.Add([]byte("\x02"))
	f.Fuzz(func(t *testing.T, stored []byte) {
		h, body, err := decode(stored)
		if err != nil {
			return
		}
		again, err := encode(h, body)
		if err != nil {
			return // escaping made the header too large
		}
		if h2, body2, err := decode(again); err != nil || h2.ID != h.ID || h2.Key != h.Key || !bytes.Equal(body2, body) {
			t.Errorf("%q became %+v, %q, %v", stored, h2, body2, err)
		}
	})
}

// The stored format is released.
func TestEnvelopeFormat(t *testing.T) {
	const head = `{"id":"1","topic":"orders","key":"k","at":"2026-01-02T03:04:05Z","cid":"c"}`
	stored := append([]byte{1, 0, 0, 0, byte(len(head))}, head+"[1]"...)
	h, body, err := decode(stored)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := encode(h, body); err != nil || !bytes.Equal(again, stored) || string(body) != "[1]" {
		t.Errorf("got %q with the body %q, %v; want %q", again, body, err, stored)
	}
}
