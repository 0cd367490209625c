package payload_test

import (
	"hash/crc32"
	"io"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/odb"
)

// Positions are stored in checkpoints, so their definition must not change.
func TestPositionIsChecksumOfLines(t *testing.T) {
	t.Parallel()
	const row, size = "SKU-1,\"Bolt, boxed\"\n", 300
	rules, err := payload.RulesOf(&odb.ChannelSpec{Body: "csv", MaxBody: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	open := func() *payload.Batches {
		text := strings.NewReader("sku,name\n" + strings.Repeat(row, 3*size))
		source := records.Source{Name: "a.csv", Content: io.NewSectionReader(text, 0, text.Size()), MaxSize: 1 << 20}
		file, err := records.Open(t.Context(), source, rules.RecordOptions())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(file.Close)
		return rules.Batches(file, size)
	}
	for n, batches := size, open(); n <= 3*size; n += size {
		want := payload.Position{Records: int64(n), Sum: crc32.ChecksumIEEE([]byte(strings.Repeat(row, n)))}
		if batch, err := batches.Next(nil, nil); err != nil || batch.End != want {
			t.Errorf("the batch ends at %v, want %v (%v)", batch.End, want, err)
		}
		if same, err := open().Skip(want); err != nil || !same {
			t.Errorf("Skip(%v) = %v, %v", want, same, err)
		}
	}
}
