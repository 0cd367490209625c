package transfer

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// sender has one file, which it sends over a link that breaks.
type sender struct {
	path, hash string
	data       []byte
	breaks     int64 // after so many bytes; 0: never
	sent       int64
	asked      int
}

var errBroken = errors.New("connection reset")

func newSender(t *testing.T, size int) *sender {
	t.Helper()
	s := &sender{path: filepath.Join(t.TempDir(), "sent"), data: make([]byte, size)}
	r := rand.NewChaCha8([32]byte{})
	_, _ = r.Read(s.data) // it never fails
	sum := sha256.Sum256(s.data)
	s.hash = hex.EncodeToString(sum[:])
	if err := os.WriteFile(s.path, s.data, 0o600); err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *sender) open(ctx context.Context, query string) (io.ReadCloser, error) {
	w := httptest.NewRecorder()
	Serve(w, httptest.NewRequestWithContext(ctx, http.MethodGet, "/"+query, nil), s.path, s.hash)
	if w.Code != http.StatusOK {
		return nil, errors.New(strings.TrimSpace(w.Body.String()))
	}
	if strings.HasPrefix(query, "?from") {
		s.asked++
	}
	if s.breaks == 0 || query == "?pieces" {
		return io.NopCloser(&counted{w.Body, &s.sent}), nil
	}
	cut := io.MultiReader(io.LimitReader(&counted{w.Body, &s.sent}, s.breaks), broken{})
	return io.NopCloser(cut), nil
}

type broken struct{}

func (broken) Read([]byte) (int, error) { return 0, errBroken }

type counted struct {
	io.Reader
	n *int64
}

func (c *counted) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	*c.n += int64(n)
	return n, err
}

func arrived(t *testing.T, dir string, s *sender) {
	t.Helper()
	got, err := os.ReadFile(filepath.Join(dir, s.hash))
	if err != nil || !bytes.Equal(got, s.data) {
		t.Fatalf("%d bytes arrived, %v", len(got), err)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 1 {
		t.Errorf("the folder has %v, %v", files, err)
	}
}

// TestBrokenLink breaks the link again and again, in the middle of pieces: each byte is
// sent once.
func TestBrokenLink(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	s := newSender(t, 3<<20+17)
	s.breaks = 100_000
	dir := t.TempDir()
	if err := NewFolder(dir, 4<<20).Fetch(t.Context(), s.hash, s.open); err != nil {
		t.Fatal(err)
	}
	arrived(t, dir, s)
	if s.asked != 32 || s.sent > int64(len(s.data))+2*pieceSize {
		t.Errorf("asked %d times, sent %d of %d bytes", s.asked, s.sent, len(s.data))
	}
}

// TestRestart goes on after a restart, with a file whose end a power cut has taken, and
// from another box.
func TestRestart(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	s := newSender(t, 2<<20)
	s.breaks = 1<<20 + 1000
	dir := t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	once := func(ctx context.Context, query string) (io.ReadCloser, error) {
		if s.asked == 1 {
			cancel()
			return nil, ctx.Err()
		}
		return s.open(ctx, query)
	}
	if err := NewFolder(dir, 4<<20).Fetch(ctx, s.hash, once); !errors.Is(err, context.Canceled) {
		t.Fatalf("it did not end: %v", err)
	}
	part := filepath.Join(dir, s.hash+rest)
	f, err := os.OpenFile(part, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.WriteAt(make([]byte, 5000), 1<<20-4000); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	down := func(context.Context, string) (io.ReadCloser, error) { return nil, errBroken }
	if err := NewFolder(dir, 4<<20).Fetch(t.Context(), s.hash, down); !errors.Is(err, errBroken) {
		t.Errorf("from nobody: %v", err)
	}
	s.breaks, s.sent = 0, 0
	if err := NewFolder(dir, 4<<20).Fetch(t.Context(), s.hash, down, s.open); err != nil {
		t.Fatal(err)
	}
	arrived(t, dir, s)
	if most := int64(1<<20 + pieceSize + 1000); s.sent > most {
		t.Errorf("%d bytes were sent again, not %d at most", s.sent, most)
	}
}

// TestBadFiles has files that are damaged, too large or others than they say.
func TestBadFiles(t *testing.T) {
	t.Parallel()
	s := newSender(t, 1<<20)
	dir := t.TempDir()
	if err := NewFolder(dir, 1<<20-1).Fetch(t.Context(), s.hash, s.open); err == nil {
		t.Error("it took a file that is too large")
	}
	if err := os.WriteFile(s.path, s.data[1:], 0o600); err != nil {
		t.Fatal(err)
	}
	if err := NewFolder(dir, 1<<20).Fetch(t.Context(), s.hash, s.open); err == nil {
		t.Error("it took a damaged file")
	}
	if _, err := os.Stat(s.path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the damaged file is still offered: %v", err)
	}
	if err := NewFolder(dir, 1<<20).Fetch(t.Context(), "../x", s.open); err == nil {
		t.Error("it took a file that leaves the folder")
	}
	// A node of an older program knows no pieces and sends all of whatever it has.
	old := func(b []byte) Source {
		return func(context.Context, string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(b)), nil }
	}
	if err := NewFolder(dir, 1<<20).Fetch(t.Context(), s.hash, old(s.data[1:])); !errors.Is(err, errDamaged) {
		t.Errorf("another file: %v", err)
	}
	if err := NewFolder(dir, 1<<20).Fetch(t.Context(), s.hash, old(s.data[1:]), old(s.data)); err != nil {
		t.Fatal(err)
	}
	arrived(t, dir, s)
}
