package logstore

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// allNumbers returns the numbers in the field i of all lines, in their order.
func allNumbers(b *Store) string {
	var out []string
	for _, l := range b.search(searchRequest{Limit: 1 << 30, Forward: true}).Lines {
		out = append(out, strings.Trim(string(l.Fields), `{"i:}`))
	}
	return strings.Join(out, " ")
}

func logTo(b *Store) *slog.Logger {
	return slog.New(b.Handler(slog.NewTextHandler(new(bytes.Buffer), nil)))
}

// TestReopenAfterCrash reopens the store with a damaged segment: readable lines survive, and
// sequence numbers continue above the old ones.
func TestReopenAfterCrash(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "logs")
	b := Open(dir)
	for i := range 4 {
		logTo(b).Info("line", "i", i)
	}
	b.flush()
	logTo(b).Info("lost with the process", "i", "x")
	first := b.disk.list()[0]
	text, err := os.ReadFile(first.path)
	if err != nil {
		t.Fatal(err)
	}
	text = bytes.Replace(text, []byte(`"i":1`), []byte("\x00\xff{"), 1)
	if err := os.WriteFile(first.path, text[:len(text)-5], 0o600); err != nil {
		t.Fatal(err)
	}
	again := Open(dir)
	logTo(again).Info("line", "i", 4)
	again.flush()
	if got, want := allNumbers(again), "0 2 4"; got != want {
		t.Errorf("lines %s, want %s", got, want)
	}
	if again.last <= b.last {
		t.Errorf("the first number of the new life is %d, the last of the old one was %d", again.last, b.last)
	}
	if all := again.disk.list(); len(all) != 2 {
		t.Errorf("%d files, want 2: nothing is added to a damaged one", len(all))
	}
}

// TestDiskLimit logs more than the disk limit: the newest lines remain, without a gap.
func TestDiskLimit(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	b := Open(filepath.Join(t.TempDir(), "logs"))
	b.disk.limit.Store(2 << 20)
	log := logTo(b).With("text", strings.Repeat("x", 1000))
	const lines = 5000
	for i := range lines {
		log.Info("line", "i", i)
		if i%50 == 0 {
			b.flush()
		}
	}
	b.flush()
	var size int64
	for _, f := range b.disk.list() {
		size += f.info.Size()
	}
	if size > 2<<20 || size < 3<<19 {
		t.Errorf("the files have %d bytes, of 2 MiB", size)
	}
	found := b.search(searchRequest{Limit: lines, Forward: true}).Lines
	for i, l := range found {
		if want := fmt.Sprintf(`"i":%d}`, lines-len(found)+i); !strings.HasSuffix(string(l.Fields), want) {
			t.Fatalf("line %d is %s, want %s", i, l.Fields, want)
		}
	}
	if len(found) < 1500 {
		t.Errorf("%d lines are left", len(found))
	}
}

// TestNoDisk logs where no file can be created: the newest lines stay in memory and are flushed
// once the disk recovers.
func TestNoDisk(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "away", "logs")
	b := Open(dir)
	logTo(b).Info("line", "i", 1)
	b.flush()
	if got := allNumbers(b); got != "1" {
		t.Errorf("lines %s, want 1", got)
	}
	if err := os.Mkdir(filepath.Dir(dir), 0o700); err != nil {
		t.Fatal(err)
	}
	b.flush()
	if got := allNumbers(Open(dir)); got != "1" {
		t.Errorf("on the disk: %s, want 1", got)
	}
}

// TestLevels sets and then removes a component's level while it logs.
func TestLevels(t *testing.T) {
	t.Parallel()
	b := Open(filepath.Join(t.TempDir(), "logs"))
	var stream bytes.Buffer
	log := slog.New(b.Handler(slog.NewTextHandler(&stream, nil)))
	mesh, other := log.With("component", "mesh"), log.With("component", "other")
	say := func(i int) {
		mesh.Debug("line", "i", i)
		other.Debug("line", "i", -i)
	}
	with := func(defs ...odb.Definition) {
		snap, err := odb.NewSnapshot(1, defs)
		if err != nil {
			t.Fatal(err)
		}
		b.Apply(t.Context(), snap)
	}
	say(1)
	with(odb.Definition{Kind: "monitoring", Name: "all", Spec: []byte(`{"logs":{"levels":{"mesh":"debug"}}}`)})
	say(2)
	with()
	say(3)
	if got := allNumbers(b); got != "2" {
		t.Errorf("lines %s, want 2", got)
	}
	if got := stream.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "level=DEBUG msg=line component=mesh i=2") {
		t.Errorf("the stream has %q", got)
	}
}

// TestSanitize checks that credentials are redacted and the correlation ID is added.
func TestSanitize(t *testing.T) {
	t.Parallel()
	b := Open(filepath.Join(t.TempDir(), "logs"))
	var stream bytes.Buffer
	log := slog.New(b.Handler(slog.NewTextHandler(&stream, nil)))
	e := &trace.Exchange{CID: "some-cid-1"}
	ctx := e.Within(t.Context(), trace.Root)
	log.InfoContext(ctx, "service log", "fields", map[string]any{"user": "ann", "password": "hush-1"}, "i", 1)
	log.Error("odb is away", "error", errors.New("dial postgres://odb:hush-2@db:5432/odb"), slog.Group("at", "dsn", "password=hush-3 host=db"))
	got := b.search(searchRequest{Limit: 10}).Lines
	if len(got) != 2 || got[0].CID != "some-cid-1" || !strings.Contains(string(got[0].Fields), `"user":"ann"`) || !strings.Contains(string(got[1].Fields), "host=db") {
		t.Errorf("%+v", got)
	}
	if text := stream.String() + fmt.Sprint(got); strings.Contains(text, "hush") || !strings.Contains(stream.String(), "cid=some-cid-1") {
		t.Errorf("%s", text)
	}
}
