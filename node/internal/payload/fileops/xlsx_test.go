package fileops

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/node/internal/payload/xlsx/xlsxtest"
	"signalbox.internal/node/service"
)

func TestCSVIsReadAsByParse(t *testing.T) {
	price := []object{{"name": "price", "type": "number"}}
	for name, c := range map[string]struct {
		csv     string
		columns []object
		header  bool
		want    string
	}{
		"decimal commas":   {"price\n12,50\n7,25\n", price, true, `[["price"],[12.5],[7.25]]`},
		"names":            {"name\nMüller, Hans\nMeier, Eva\n", nil, true, `[["name"],["Müller, Hans"],["Meier, Eva"]]`},
		"extra field":      {"sku,price\nA1,12,50\n", price, true, "line 2 has 3 fields instead of 2"},
		"extra, no names":  {"sku;price\nA1;1\nB;2;3\n", nil, true, "line 3 has 3 fields instead of 2"},
		"missing field":    {"sku;name;price\nA1;x;1\nB2;2\n", price, true, "line 3 has 2 fields instead of 3"},
		"PowerShell":       {"#TYPE System.Object\r\n\"a\",\"b\"\r\n\"1\",\"2\"\r\n", nil, true, `[["a","b"],["1","2"]]`},
		"odd names":        {",a,a,\n0,1,2,\n", nil, true, `[[null,"a","a"],["0","1","2"]]`},
		"empty":            {"", price, true, `[["price"]]`},
		"no header":        {"a;b\n1;2;3\n", nil, false, `[["a","b"],["1","2","3"]]`},
		"no header, comma": {"12,50\n7,25\n", price, false, "line 1 has 2 fields instead of 1, and its commas could be decimal commas"},
	} {
		blobs, _ := newBlobs(t, 0)
		sheet := object{"csv": object{"text": c.csv}, "columns": c.columns, "header": c.header, "decimal": "comma"}
		result, err := run(t.Context(), blobs, "xlsx.format", object{"sheets": []object{sheet}})
		if err == nil {
			result, err = run(t.Context(), blobs, "xlsx.rows", object{"blob": result, "header": false, "typed": true})
		}
		if got := fmt.Sprintf("%s %v", result, err); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestRowsOfSpacesAreSkipped(t *testing.T) {
	book := xlsxtest.Workbook([][]string{{" "}, {"sku", "qty"}, {"", "\u00a0"}, {"A", "1"}})
	got, err := run(t.Context(), nil, "xlsx.rows", object{"base64": book})
	if want := `[{"sku":"A","qty":"1"}]`; fmt.Sprintf("%s", got) != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}

// distinctSheets returns a workbook in which no two cells below the headers have the same text.
func distinctSheets(sheets, rows int) []byte {
	all := make([][][]string, sheets)
	for s := range all {
		all[s] = [][]string{{"id", "ref"}}
		for r := range rows {
			all[s] = append(all[s], []string{fmt.Sprintf("%d-%d", s+1, r), fmt.Sprintf("%032x", uint64(s*rows+r)*0x9e3779b97f4a7c15)})
		}
	}
	return xlsxtest.Workbook(all...)
}

// readSheet reads a sheet of distinctSheets in an operation whose context ends afterwards.
func readSheet(t *testing.T, rows service.Operation, blobs *service.Blobs, book service.Blob, sheet int) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	args, _ := json.Marshal(object{"blob": book, "sheet": strconv.Itoa(sheet)})
	result, err := rows(ctx, &service.Call{Blobs: blobs}, args)
	if got, _ := result.(json.RawMessage); !bytes.HasPrefix(got, fmt.Appendf(nil, `[{"id":"%d-0"`, sheet)) {
		t.Errorf("sheet %d: got %.50s, %v", sheet, got, err)
	}
}

func TestSheetsShareOneStringTable(t *testing.T) {
	const sheets = 30
	file, rows := distinctSheets(sheets, 100), Operations("")["xlsx.rows"]
	blobs, _ := newBlobs(t, 0)
	var read atomic.Int64
	book, _ := blobs.Attach(readerAtFunc(func(p []byte, offset int64) (int, error) {
		read.Add(int64(len(p)))
		return bytes.NewReader(file).ReadAt(p, offset)
	}), int64(len(file)), "", "", nil)
	for sheet := 1; sheet <= sheets; sheet++ {
		readSheet(t, rows, blobs, book, sheet)
	}
	if got := read.Load(); got > 2*int64(len(file)) {
		t.Errorf("read %d bytes of a workbook of %d", got, len(file))
	}
	var parallel sync.WaitGroup
	for sheet := 1; sheet <= 5; sheet++ {
		parallel.Go(func() { readSheet(t, rows, blobs, book, sheet) })
	}
	parallel.Wait()
}

func TestRetainedWorkbooks(t *testing.T) {
	cache := newBookCache(t.TempDir())
	blobs, _ := newBlobs(t, 0)
	var last rowsArgs
	for i := range booksPerCall + 2 {
		file := xlsxtest.Workbook([][]string{{"n"}, {strconv.Itoa(i)}})
		ctx, cancel := context.WithCancel(t.Context())
		book, _ := blobs.Attach(bytes.NewReader(file), int64(len(file)), "", "", nil)
		last = rowsArgs{data: data{Blob: &book}}
		_, _ = cache.xlsxRows(ctx, blobs, rowsArgs{data: last.data, Sheet: "missing"}) // opens it without its strings
		cancel()
		if _, err := cache.xlsxRows(ctx, blobs, last); !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want %v", err, context.Canceled)
		}
		if got, err := cache.xlsxRows(t.Context(), blobs, last); fmt.Sprintf("%s", got) != fmt.Sprintf(`[{"n":"%d"}]`, i) {
			t.Errorf("workbook %d: got %s, %v", i, got, err)
		}
	}
	if got := len(cache.calls[blobs]); got != booksPerCall {
		t.Errorf("the call retains %d workbooks, want %d", got, booksPerCall)
	}
	blobs.Release(*last.Blob)
	_, err := cache.xlsxRows(t.Context(), blobs, last)
	wantCode(t, err, service.CodeBlobNotFound)
	if blobs.Close(); len(cache.calls) > 0 {
		t.Error("workbooks remain after the call has ended")
	}
}

func TestErrorCellsFail(t *testing.T) {
	book := xlsxtest.Workbook([][]string{{"sku", "name"}, {"A", `<c t="e"><v>#N/A</v></c>`}})
	for want, args := range map[string]object{
		`cell B2 has the error "#N/A"`: {},
		`[{"sku":"A","name":"#N/A"}]`:  {"errors": "text"},
		`[{"sku":"A"}]`:                {"columns": []string{"sku", ""}},
		"must be fail or text":         {"errors": "skip"},
	} {
		args["base64"] = book
		rows, err := run(t.Context(), nil, "xlsx.rows", args)
		if got := fmt.Sprintf("%s %v", rows, err); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAmbiguousNumberInCSVNeedsAMark(t *testing.T) {
	for _, c := range []struct{ csv, decimal, want string }{
		{"sku;price\nA;1.250\n", "", "set the decimal option"},
		{"sku;price\nA;1.250\n", "comma", `[{"price":1250}]`},
		{"sku;price\n1.250;12.50\n", "", `[{"price":12.5}]`},
		{"sku,price\nA,1.250\n", "", `[{"price":1.25}]`},
	} {
		blobs, _ := newBlobs(t, 0)
		sheet := object{"csv": object{"text": c.csv}, "columns": []object{{"name": "price", "type": "number"}}, "decimal": c.decimal}
		result, err := run(t.Context(), blobs, "xlsx.format", object{"sheets": []object{sheet}})
		if err == nil {
			result, err = run(t.Context(), blobs, "xlsx.rows", object{"blob": result, "typed": true})
		}
		if got := fmt.Sprintf("%s %v", result, err); !strings.Contains(got, c.want) {
			t.Errorf("%q with %q: got %s, want %s", c.csv, c.decimal, got, c.want)
		}
	}
}
