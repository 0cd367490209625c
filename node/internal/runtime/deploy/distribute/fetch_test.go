package distribute_test

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/runtime/deploy/distribute"
	"signalbox.internal/odb/transfer"
)

// A node that is lost while it hands out an archive holds nobody up: the next one is asked.
func TestFetchLeavesALostNode(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "asks", "is lost", "is there")
	nodes[1].Mux.HandleFunc("GET /packages/{hash}", func(_ http.ResponseWriter, r *http.Request) {
		nodes[1].Off.Store(true)
		<-r.Context().Done()
	})
	sum := sha256.Sum256([]byte("archive"))
	hash := hex.EncodeToString(sum[:])
	kept := filepath.Join(t.TempDir(), hash)
	if err := os.WriteFile(kept, []byte("archive"), 0o600); err != nil {
		t.Fatal(err)
	}
	nodes[2].Mux.HandleFunc("GET /packages/{hash}", func(w http.ResponseWriter, r *http.Request) {
		transfer.Serve(w, r, kept, r.PathValue("hash"))
	})
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
	defer cancel()
	dir := t.TempDir()
	if err := transfer.NewFolder(dir, 100).Fetch(ctx, hash, distribute.New(nodes[0].Nodes, nil).Holders(hash)...); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(filepath.Join(dir, hash)); err != nil || string(got) != "archive" {
		t.Errorf("it got %q, %v", got, err)
	}
}
