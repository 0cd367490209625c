package replica

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"sync"
	"testing"
	"time"

	"signalbox.internal/odb"
)

// checkCodec compares encode and decode with a new gob encoder and decoder, which older releases use.
func checkCodec(t *testing.T, v any) {
	t.Helper()
	var stream bytes.Buffer
	if err := gob.NewEncoder(&stream).Encode(v); err != nil {
		t.Error(err)
		return
	}
	data := encode(v)
	if !bytes.Equal(data, stream.Bytes()) {
		t.Errorf("%T is encoded as %.200x, want %.200x", v, data, stream.Bytes())
	}
	got, want := reflect.New(reflect.TypeOf(v)).Interface(), reflect.New(reflect.TypeOf(v)).Interface()
	if err := gob.NewDecoder(&stream).Decode(want); err != nil {
		t.Error(err)
	}
	if err := decode(data, got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%T is decoded as %.200v, %v; want %.200v", v, got, err, want)
	}
}

func TestReusedCodecsMatchNewOnes(t *testing.T) {
	t.Parallel()
	type boxed struct{ Value any }
	values := []any{
		uint64(7), uint64(1 << 40),
		command{},
		command{Format: 1, ID: "a", Name: "set mark", At: time.Unix(1e9, 0).UTC(), Args: []byte("x")},
		command{ID: "b", Args: make([]byte, 300)},
		command{ID: "c", Args: make([]byte, maxPooledData)},
		outcome{Result: []byte("r")},
		outcome{Fault: &fault{Kind: odb.Conflict, Cause: "stale"}},
		boxed{1},
		boxed{[]string{"defines a type"}},
		boxed{},
		boxed{[]int{2}},
	}
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			for range 3 {
				for _, v := range values {
					checkCodec(t, v)
				}
			}
		})
	}
	all.Wait()
}

func TestDamagedStreamDoesNotAffectLaterOnes(t *testing.T) {
	t.Parallel()
	valid := command{Format: 1, ID: "a", Name: "set mark", Args: []byte("x")}
	data := encode(valid)
	if n, ok := typeDefsLength(data); !ok || n == 0 {
		t.Fatalf("a command has %d bytes of type definitions, reusable: %v", n, ok)
	}
	for i := range data {
		flipped := bytes.Clone(data)
		flipped[i] ^= 0x81
		for _, damaged := range [][]byte{data[:i], flipped} {
			var got, want command
			wantErr := gob.NewDecoder(bytes.NewReader(damaged)).Decode(&want)
			if err := decode(damaged, &got); (err == nil) != (wantErr == nil) || !reflect.DeepEqual(got, want) {
				t.Errorf("%x is decoded as %v, %v; want %v, %v", damaged, got, err, want, wantErr)
			}
			checkCodec(t, valid)
		}
	}
}
