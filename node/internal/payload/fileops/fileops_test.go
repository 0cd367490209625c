package fileops

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/service"
)

type object = map[string]any

func newBlobs(t *testing.T, limit int64) (*service.Blobs, *service.Spool) {
	t.Helper()
	spool := service.NewSpool(t.TempDir(), limit)
	blobs := service.NewBlobs(spool)
	t.Cleanup(blobs.Close)
	return blobs, spool
}

func run(ctx context.Context, blobs *service.Blobs, op string, args object) (any, error) {
	raw, _ := json.Marshal(args)
	return Operations("")[op](ctx, &service.Call{Blobs: blobs}, raw)
}

func wantCode(t *testing.T, err error, code string) {
	t.Helper()
	if e, ok := errors.AsType[*service.Error](err); !ok || e.Code != code {
		t.Errorf("got %v, want %s", err, code)
	}
}

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func TestLargeCSVIsStreamed(t *testing.T) {
	testkit.Sequential(t)
	const memoryCap = 8 << 20
	rows := 12_000
	if testkit.In(testkit.Chaos) {
		rows = 200_000
	}
	csv := strings.NewReader("line;error\n" + strings.Repeat("1;"+strings.Repeat("invalid price ", 60)+"\n", rows))
	blobs, _ := newBlobs(t, 0)
	before, grown := liveHeap(), int64(-1)
	source, _ := blobs.Attach(readerAtFunc(func(p []byte, offset int64) (int, error) {
		if offset+int64(len(p)) >= csv.Size() {
			grown = liveHeap() - before
		}
		return csv.ReadAt(p, offset)
	}), csv.Size(), "", "", nil)
	book, err := run(t.Context(), blobs, "xlsx.format", object{"sheets": []object{{"csv": object{"blob": source}}}})
	if err != nil || grown < 0 || grown > memoryCap {
		t.Fatalf("the heap grew by %d bytes, %v; want at most %d", grown, err, memoryCap)
	}
	last, err := run(t.Context(), blobs, "xlsx.rows", object{"blob": book, "skip": rows, "header": false, "columns": []string{"line", ""}})
	if got := fmt.Sprintf("%s", last); err != nil || got != `[{"line":"1"}]` {
		t.Errorf("got the last row %s, %v", got, err)
	}
	_, err = run(t.Context(), blobs, "xlsx.rows", object{"blob": book})
	wantCode(t, err, fault.Limit)
}

func TestFailedOperationsRetainNothing(t *testing.T) {
	blobs, spool := newBlobs(t, 100_000)
	files := []object{{"name": "a", "text": strings.Repeat("a", 60_000)}, {"name": "b", "text": strings.Repeat("b", 60_000)}}
	archive, err := run(t.Context(), blobs, "zip.create", object{"files": files})
	if err != nil {
		t.Fatal(err)
	}
	used := spool.Used()
	_, err = run(t.Context(), blobs, "zip.extract", object{"blob": archive})
	wantCode(t, err, service.CodeSpoolFull)

	for lines, code := range map[string]string{
		"[1]\n[2":                            xlsx.CodeValue,
		`{"a":` + strings.Repeat("[", 1<<20): xlsx.CodeValue,
		strings.Repeat(" ", xlsx.DefaultMaxRowBytes+1): fault.Limit,
	} {
		source, _ := blobs.Attach(strings.NewReader(lines), int64(len(lines)), "", "", nil)
		_, err = run(t.Context(), blobs, "xlsx.format", object{"sheets": []object{{"jsonl": object{"blob": source}}}})
		wantCode(t, err, code)
	}

	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	for op, args := range map[string]object{
		"zip.read":    {"blob": archive, "name": "a"},
		"zip.create":  {"files": files},
		"xlsx.rows":   {"blob": archive},
		"xlsx.format": {"sheets": []object{{"csv": object{"text": "a\n1"}}}},
	} {
		if _, err := run(canceled, blobs, op, args); !errors.Is(err, context.Canceled) {
			t.Errorf("%s: got %v, want %v", op, err, context.Canceled)
		}
	}
	if spool.Used() != used {
		t.Errorf("the spool holds %d bytes, want %d", spool.Used(), used)
	}
}

func TestOperationsHaveNoEffect(t *testing.T) {
	for op := range Operations("") {
		if service.MayHaveEffect(op, nil, nil, nil) {
			t.Errorf("%s counts as an effect for ctx.once", op)
		}
	}
}
