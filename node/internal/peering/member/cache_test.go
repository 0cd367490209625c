package member

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"

	"signalbox.internal/odb"
)

// If the file differs from what the roster remembers having saved, it is never corrected.
func TestConcurrentSavesLeaveTheCacheAsRemembered(t *testing.T) {
	t.Parallel()
	r := &Roster{cfg: Config{Cache: filepath.Join(t.TempDir(), "members.json")}, log: slog.New(slog.DiscardHandler)}
	for round := range 20 {
		var saves sync.WaitGroup
		for i := range 4 {
			saves.Go(func() { r.saveCache([]odb.Member{{ID: strconv.Itoa(4*round + i)}}) })
		}
		saves.Wait()
		if got, err := os.ReadFile(r.cfg.Cache); err != nil || !bytes.Equal(got, r.saved) {
			t.Fatalf("the file has %s, %v; want %s", got, err, r.saved)
		}
	}
}
