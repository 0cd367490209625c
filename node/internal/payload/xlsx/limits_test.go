package xlsx

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/library/fault"
)

// withBomb adds a string table that expands to 1 GiB and declares the given size.
func withBomb(t *testing.T, declared uint64) []byte {
	t.Helper()
	var block, file bytes.Buffer
	deflater, _ := flate.NewWriter(&block, flate.DefaultCompression)
	_, _ = deflater.Write(bytes.Repeat([]byte(" "), 1<<20))
	must(t, deflater.Flush())
	book := bookOf(t, "", nil)
	in, err := zip.NewReader(bytes.NewReader(book), int64(len(book)))
	must(t, err)
	out := zip.NewWriter(&file)
	for _, f := range in.File {
		if f.Name != stringsPart {
			must(t, out.Copy(f))
		}
	}
	w, err := out.CreateRaw(&zip.FileHeader{Name: stringsPart, Method: zip.Deflate, CompressedSize64: uint64(block.Len()) << 10, UncompressedSize64: declared})
	must(t, err)
	_, _ = w.Write(bytes.Repeat(block.Bytes(), 1<<10))
	must(t, out.Close())
	return file.Bytes()
}

// drain reads a sheet without retaining it. It calls each, unless that is nil, for every row.
func drain(file []byte, o Options, each func(row int, cells []Cell)) error {
	r, err := Open(bytes.NewReader(file), int64(len(file)), o)
	if err != nil {
		return err
	}
	defer r.Close()
	for {
		row, cells, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if each != nil {
			each(row, cells)
		}
	}
}

// The cap is on all allocations, so it also bounds the work before a rejection.
func TestLimits(t *testing.T) {
	const memoryCap = 48 << 20
	long := parts{stringsPart: "<sst><si><t>" + strings.Repeat("x", 30_000) + "</t></si></sst>"}
	const reference = `<c t="s"><v>0</v></c>`
	for name, c := range map[string]struct {
		file       []byte
		options    Options
		code, text string
	}{
		"bomb":          {withBomb(t, 1<<30), Options{}, fault.Limit, "decompression bomb"},
		"false size":    {withBomb(t, 100), Options{}, CodeInvalid, "larger than its header"},
		"modest size":   {withBomb(t, 90<<20), Options{}, fault.Limit, "a value of more than"},
		"huge size":     {withBomb(t, 5<<30), Options{}, fault.Limit, "expands to more than 4294967296 bytes"},
		"huge string":   {bookOf(t, "", parts{stringsPart: "<sst><si>" + strings.Repeat("<t>"+strings.Repeat("x", 1<<19)+"</t>", 3)}), Options{}, fault.Limit, "a cell of more"},
		"amplified row": {bookOf(t, "<row>"+strings.Repeat(reference, MaxColumns)+"</row>", long), Options{}, fault.Limit, "bytes in row 1"},
		"amplified":     {bookOf(t, strings.Repeat("<row>"+reference+"</row>", 1000), long), Options{MaxBytes: 1 << 20}, fault.Limit, "bytes of text"},
		"wide rows":     {bookOf(t, strings.Repeat(`<row><c r="XFD"><v>1</v></c></row>`, 1000), nil), Options{MaxCells: 1e6}, fault.Limit, "1000000 cells"},
		"last row":      {bookOf(t, `<row r="1048577"/>`, nil), Options{}, fault.Limit, "1048576 rows"},
		"last column":   {bookOf(t, `<row><c r="XFE1"/></row>`, nil), Options{}, fault.Limit, "16384 columns"},
		"long column":   {bookOf(t, `<row><c r="`+strings.Repeat("Z", 99)+`1"/></row>`, nil), Options{}, fault.Limit, "16384 columns"},
	} {
		t.Run(name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			err := drain(c.file, c.options, nil)
			runtime.ReadMemStats(&after)
			wantError(t, err, c.code, c.text)
			if allocated := after.TotalAlloc - before.TotalAlloc; allocated > memoryCap {
				t.Errorf("allocated %d bytes, want at most %d", allocated, memoryCap)
			}
		})
	}
}

func TestLastCell(t *testing.T) {
	want := make([]Cell, MaxColumns)
	want[MaxColumns-1] = Cell{"1", Number}
	wantRows(t, bookOf(t, `<row r="1048576"><c r="XFD1048576"><v>1</v></c></row>`, nil), Options{}, map[int][]Cell{MaxRows: want})
}

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func TestLargeStringTableIsNotInMemory(t *testing.T) {
	const count, memoryCap = 1000, spillMemory * 3 / 2
	text := func(i int) string { return fmt.Sprintf("%09999d", i) }
	var table, rows strings.Builder
	for i := range count {
		table.WriteString("<si><t>" + text(i) + "</t></si>")
		fmt.Fprintf(&rows, `<row><c t="s"><v>%d</v></c></row>`, count-1-i)
	}
	file, dir := bookOf(t, rows.String(), parts{stringsPart: "<sst>" + table.String() + "</sst>"}), t.TempDir()
	before, grown := liveHeap(), int64(-1)
	must(t, drain(file, Options{TempDir: dir}, func(row int, cells []Cell) {
		if cells[0].Text != text(count-row) {
			t.Fatalf("row %d has the wrong string", row)
		}
		if row == count {
			grown = liveHeap() - before
		}
	}))
	if left, _ := os.ReadDir(dir); grown < 0 || grown > memoryCap || len(left) > 0 {
		t.Errorf("the heap grew by %d bytes and %d files are left, want at most %d and none", grown, len(left), memoryCap)
	}
}

func priceList(rows int, each func(row int)) Table {
	return Table{Columns: []Column{{}, {}, {Type: AsNumber}, {Type: AsDate}}, Rows: func(yield func([]Cell, error) bool) {
		for row := 1; row <= rows; row++ {
			n := strconv.Itoa(row)
			each(row)
			if !yield([]Cell{{n, Number}, {Text: "Article " + n}, {Text: n + ".95"}, {Text: "2026-01-31"}}, nil) {
				return
			}
		}
	}}
}

func TestMemoryDoesNotGrowWithRows(t *testing.T) {
	const memoryCap = 1 << 20
	rows := 20_000
	if testkit.In(testkit.Chaos) {
		rows = 1_000_000
	}
	var early int64
	checked := 0
	check := func(row int) {
		switch row {
		case rows / 4:
			early = liveHeap()
		case rows:
			checked++
			late := liveHeap()
			t.Logf("live heap: %d bytes at row %d, %d at row %d", early, rows/4, late, rows)
			if late-early > memoryCap {
				t.Errorf("the heap grew by %d bytes, want at most %d", late-early, memoryCap)
			}
		}
	}
	file := bytes.NewBuffer(make([]byte, 0, rows*50))
	must(t, Write(file, []Table{priceList(rows, check)}))
	must(t, drain(file.Bytes(), Options{}, func(row int, _ []Cell) { check(row) }))
	if checked != 2 {
		t.Error("the last row is missing")
	}
}

func BenchmarkWrite100kRows(b *testing.B) {
	for b.Loop() {
		if err := Write(io.Discard, []Table{priceList(100_000, func(int) {})}); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkRead100kRows(b *testing.B) {
	var file bytes.Buffer
	if err := Write(&file, []Table{priceList(100_000, func(int) {})}); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if err := drain(file.Bytes(), Options{}, nil); err != nil {
			b.Fatal(err)
		}
	}
}
