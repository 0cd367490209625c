package kafka

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"signalbox.internal/build/testkit"
)

// Whatever the order of fetching, settling and returning, the position is the first offset that is
// not processed.
func TestPosition(t *testing.T) {
	random := testkit.Rand(t)
	p := &partition{}
	var running []*kgo.Record
	var unprocessed []int64
	for step := range 20_000 {
		switch action := random.IntN(10); {
		case action < 2:
			r := &kgo.Record{Offset: p.end + random.Int64N(3)}
			p.add([]*kgo.Record{r})
			unprocessed = append(unprocessed, r.Offset)
		case action < 6 && p.ready():
			running = append(running, p.take())
		case action >= 6 && len(running) > 0:
			at, processed := random.IntN(len(running)), action > 7
			r := running[at]
			running = slices.Delete(running, at, at+1)
			if p.settle(r, processed); processed {
				unprocessed = slices.DeleteFunc(unprocessed, func(offset int64) bool { return offset == r.Offset })
			}
		}
		want := p.end
		if len(unprocessed) > 0 {
			want = unprocessed[0]
		}
		if got := p.position(); got != want {
			t.Fatalf("step %d: the position is %d, want %d", step, got, want)
		}
	}
}

func TestDecompressionBudget(t *testing.T) {
	d, errDecompressor := newDecompressor(minBatchLimit)
	compressor, errCompressor := kgo.DefaultCompressor(kgo.SnappyCompression())
	if err := errors.Join(errDecompressor, errCompressor); err != nil {
		t.Fatal(err)
	}
	batch, codec := compressor.Compress(new(bytes.Buffer), make([]byte, decompressBudget/2))
	for i, want := range []error{nil, nil, errBudgetSpent} {
		if _, err := d.Decompress(batch, codec); !errors.Is(err, want) {
			t.Errorf("batch %d: got %v, want %v", i, err, want)
		}
	}
}
