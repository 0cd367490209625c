package backup_test

import (
	"bytes"
	"errors"
	"io"
	"runtime"
	"testing"

	"signalbox.internal/node/internal/ops/backup"
)

// TestOpener: a backup that was opened opens again without the 16 MiB that its passphrase
// costs. Another one, or a changed one, does not open by what is remembered.
func TestOpener(t *testing.T) {
	made := func(passphrase string) []byte {
		var b bytes.Buffer
		w, err := backup.NewWriter(&b, backup.WriterConfig{Passphrase: passphrase, Manifest: manifest("a"), WorkFactor: 14})
		if err != nil {
			t.Fatal(err)
		}
		if err := w.Part("a", func(w io.Writer) error { _, err := io.WriteString(w, planted); return err }); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Close(1); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	one, other, foreign := made(passphrase), made("\ufeff"+passphrase), made("another-lantern-kiosk-1")
	changed := bytes.Clone(one)
	changed[bytes.Index(one, []byte("\n--- "))+6] ^= 1 // in what vouches for the head
	o := backup.NewOpener(passphrase)
	read := func(file []byte) (cost uint64, err error) {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err = o.Read(t.Context(), bytes.NewReader(file), func(_ string, r io.Reader) error {
			if text, err := io.ReadAll(r); err != nil || string(text) != planted {
				t.Errorf("got %q, %v", text, err)
			}
			return nil
		})
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc, err
	}
	const costly = 16 << 20
	for _, tc := range []struct {
		name string
		file []byte
		free bool
		want error
	}{
		{"a file", one, false, nil},
		{"the same", one, true, nil},
		{"the same, changed", changed, true, backup.ErrDamaged},
		{"of another passphrase", foreign, false, backup.ErrPassphrase},
		{"the first again", one, true, nil},
		{"with a mark", other, false, nil},
	} {
		cost, err := read(tc.file)
		if !errors.Is(err, tc.want) || (cost < costly) != tc.free {
			t.Errorf("%s: %v, %d bytes of memory", tc.name, err, cost)
		}
	}
}
