package archive

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"signalbox.internal/node/library/fault"
)

func zipOf(tb testing.TB, content string, headers ...*zip.FileHeader) []byte {
	tb.Helper()
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	for _, h := range headers {
		w, err := z.CreateHeader(h)
		if err != nil {
			tb.Fatal(err)
		}
		_, _ = io.WriteString(w, content) // fails for a folder
	}
	if err := z.Close(); err != nil {
		tb.Fatal(err)
	}
	return file.Bytes()
}

// rawZip stores data under headers that need not be true.
func rawZip(t *testing.T, data []byte, headers ...zip.FileHeader) []byte {
	t.Helper()
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	for _, h := range headers {
		h.CompressedSize64 = uint64(len(data))
		w, err := z.CreateRaw(&h)
		if err != nil {
			t.Fatal(err)
		}
		_, _ = w.Write(data)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

// deflatedZeros returns the start of a deflate stream of so many mebibytes.
func deflatedZeros(mebibytes int) []byte {
	var block bytes.Buffer
	w, _ := flate.NewWriter(&block, flate.DefaultCompression)
	_, _ = w.Write(make([]byte, 1<<20))
	_ = w.Flush()
	return bytes.Repeat(block.Bytes(), mebibytes)
}

// readAll returns the number of bytes that the archive yielded.
func readAll(file []byte, limits Limits) (total int64, err error) {
	if Detect(file) == Gzip {
		content, err := OpenGzip(bytes.NewReader(file), limits)
		if err != nil {
			return 0, err
		}
		return io.Copy(io.Discard, content)
	}
	entries, err := OpenZip(bytes.NewReader(file), int64(len(file)), limits)
	for _, e := range entries {
		content, err := e.Open()
		if err != nil {
			return total, err
		}
		n, err := io.Copy(io.Discard, content)
		total += n
		if err != nil {
			return total, err
		}
	}
	return total, err
}

func gzipOf(text string) []byte {
	var file bytes.Buffer
	w := gzip.NewWriter(&file)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return file.Bytes()
}

func TestNames(t *testing.T) {
	link := &zip.FileHeader{Name: "link"}
	link.SetMode(fs.ModeSymlink | 0o777)
	headers := []*zip.FileHeader{link}
	for _, name := range []string{
		"a.csv", "dir/", `win\`, `win\b.csv`, "__MACOSX/._a.csv", "dir/.DS_Store", "dir/._c", "Thumbs.db",
		"M\x81ller.csv", "Größe.csv", "../../etc/x", "/abs", ".hidden",
	} {
		headers = append(headers, &zip.FileHeader{Name: name, NonUTF8: true})
	}
	file := zipOf(t, "x", headers...)
	entries, err := OpenZip(bytes.NewReader(file), int64(len(file)), Limits{})
	var got []string
	for _, e := range entries {
		got = append(got, e.Name)
	}
	if want := []string{"a.csv", "win/b.csv", "Müller.csv", "Größe.csv", "etc/x", "abs", ".hidden"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

// Each case must stop early and allocate little, whatever the archive claims to hold.
func TestRejectedArchives(t *testing.T) {
	const memoryCap = 32 << 20
	many := func(n int) []byte {
		headers := make([]zip.FileHeader, n)
		for i := range headers {
			headers[i].Name = fmt.Sprint(i)
		}
		return rawZip(t, nil, headers...)
	}
	bomb, valid := deflatedZeros(1024), zipOf(t, "content", &zip.FileHeader{Name: "a"})
	sized := func(size uint64) zip.FileHeader {
		return zip.FileHeader{Name: "a", Method: zip.Deflate, UncompressedSize64: size}
	}
	for name, c := range map[string]struct {
		file       []byte
		limits     Limits
		code, text string
		maxRead    int64
	}{
		"bomb":             {file: rawZip(t, bomb, sized(1<<30)), code: fault.Limit, text: "decompression bomb"},
		"false size":       {file: rawZip(t, bomb, sized(100)), code: CodeInvalid, text: "larger than its header", maxRead: 100},
		"size overflow":    {file: rawZip(t, nil, sized(1), sized(1<<64-1)), code: fault.Limit, text: "expands to more"},
		"bomb in parts":    {file: rawZip(t, deflatedZeros(60), sized(60<<20), sized(60<<20)), code: fault.Limit, text: "500 times"},
		"size limit":       {file: valid, limits: Limits{MaxBytes: 6}, code: fault.Limit, text: "more than 6 bytes"},
		"one entry more":   {file: many(DefaultMaxEntries + 1), code: fault.Limit, text: "10000 entries"},
		"large directory":  {file: many(65_000), limits: Limits{MaxEntries: 10}, code: fault.Limit, text: "10 entries"},
		"zip64 directory":  {file: many(70_000), code: fault.Limit, text: "10000 entries"},
		"gzip bomb":        {file: append(gzipOf("")[:10], bomb...), code: fault.Limit, text: "decompression bomb", maxRead: RatioFloor},
		"gzip size limit":  {file: gzipOf("content"), limits: Limits{MaxBytes: 6}, code: fault.Limit, text: "more than 6 bytes"},
		"gzip truncated":   {file: gzipOf("content")[:25], code: CodeInvalid, text: "incomplete", maxRead: 7},
		"encrypted":        {file: rawZip(t, nil, zip.FileHeader{Name: "a", Flags: 1, Method: 99}), code: CodeUnsupported, text: `"a" is encrypted`},
		"other method":     {file: rawZip(t, nil, zip.FileHeader{Name: "a", Method: 9}), code: CodeUnsupported, text: "Deflate64"},
		"wrong checksum":   {file: bytes.Replace(valid, []byte("content"), []byte("CONTENT"), 1), code: CodeInvalid, text: "checksum", maxRead: 7},
		"truncated":        {file: valid[:len(valid)-30], code: CodeInvalid, text: "incomplete"},
		"another archiver": {file: []byte("Rar!\x1a\x07"), code: CodeUnsupported, text: "RAR"},
		"empty":            {code: CodeInvalid, text: "not a zip"},
	} {
		t.Run(name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			n, err := readAll(c.file, c.limits)
			runtime.ReadMemStats(&after)
			if fault.Code(err) != c.code || !strings.Contains(err.Error(), c.text) {
				t.Errorf("got %v, want %s with %q", err, c.code, c.text)
			}
			if allocated := after.TotalAlloc - before.TotalAlloc; n > c.maxRead || allocated > memoryCap {
				t.Errorf("read %d bytes and allocated %d, want at most %d and %d", n, allocated, c.maxRead, memoryCap)
			}
		})
	}
	if _, err := readAll(many(DefaultMaxEntries), Limits{}); err != nil {
		t.Errorf("at the limit on entries: %v", err)
	}
}

func TestGzipMembersAreConcatenated(t *testing.T) {
	if n, err := readAll(append(gzipOf("abc"), gzipOf("de")...), Limits{MaxBytes: 5}); n != 5 || err != nil {
		t.Errorf("got %d bytes, %v; want 5", n, err)
	}
}

type failingDisk struct{ error }

func (d failingDisk) ReadAt([]byte, int64) (int, error) { return 0, d.error }

func TestReadErrorIsNotDamage(t *testing.T) {
	want := errors.New("disk failed")
	if _, err := OpenZip(failingDisk{want}, 100, Limits{}); !errors.Is(err, want) {
		t.Errorf("zip: got %v, want %v", err, want)
	}
	content, err := OpenGzip(io.MultiReader(bytes.NewReader(gzipOf("content")[:12]), iotest.ErrReader(want)), Limits{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(content); !errors.Is(err, want) {
		t.Errorf("gzip: got %v, want %v", err, want)
	}
}

func FuzzArchive(f *testing.F) {
	f.Add(zipOf(f, "content", &zip.FileHeader{Name: "a", Method: zip.Deflate}, &zip.FileHeader{Name: "b"}))
	f.Add(gzipOf("content"))
	f.Fuzz(func(t *testing.T, file []byte) {
		if n, err := readAll(file, Limits{MaxBytes: 1 << 16}); n > 1<<16 || err != nil && fault.Code(err) == "" {
			t.Errorf("read %d bytes, error %v", n, err)
		}
	})
}
