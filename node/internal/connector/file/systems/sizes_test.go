//go:build unix

package systems_test

import (
	"encoding/json"
	"io"
	"strconv"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

func wrongSizes() map[string]quirks {
	return map[string]quirks{
		"zero":    {size: func(int64) int64 { return 0 }},
		"missing": {size: func(int64) int64 { return -1 }},
		"low":     {size: func(n int64) int64 { return n / 2 }},
		"high":    {size: func(n int64) int64 { return n + n/4 + 1 }},
		"listing": {size: func(int64) int64 { return 0 }, listingOnly: true},
	}
}

// largeSize is more than one block of each protocol.
const largeSize = 2<<20 + 100

var numberedLines = sync.OnceValue(func() string {
	var text []byte
	for i := int64(0); len(text) < largeSize; i++ {
		text = append(strconv.AppendInt(text, i, 10), '\n')
	}
	return string(text)
})

// lines returns up to largeSize bytes of text in which every position differs.
func lines(size int) string { return numberedLines()[:size] }

// contentOf reads a delivery as the consumer does.
func (s *site) contentOf(d *connector.Delivery) (string, error) {
	if d.Fault != nil {
		return "", d.Fault
	}
	if d.Stream == nil {
		return string(d.Body), nil
	}
	content, err := d.Stream.Open(s.t.Context())
	if err != nil {
		return "", err
	}
	defer content.Close()
	data, err := io.ReadAll(io.NewSectionReader(content, 0, d.Stream.Size))
	return string(data), err
}

func (s *site) wantContent(d *connector.Delivery, want string) {
	s.t.Helper()
	if got, err := s.contentOf(d); err != nil || got != want {
		s.t.Fatalf("%s has %d bytes, want %d: %v", d.ID, len(got), len(want), err)
	}
}

// blobOf reads a file as a blob.
func (s *site) blobOf(arguments string) (string, error) {
	call := &service.Call{Blobs: service.NewBlobs(nil)}
	defer call.Blobs.Close()
	result, err := s.Operations()["file.read"](s.t.Context(), call, json.RawMessage(args(`"as":"blob",%s`, arguments)))
	if err != nil {
		return "", err
	}
	var out struct{ Blob service.Blob }
	text, err := json.Marshal(result)
	s.check(err)
	s.check(json.Unmarshal(text, &out))
	content, err := call.Blobs.Open(out.Blob)
	s.check(err)
	data, err := io.ReadAll(content)
	return string(data), err
}

func keeping() connector.Subscription {
	return connector.Subscription{Cursor: &cursor{entries: map[string][]byte{}}}
}

func TestWrongSizes(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for name, q := range wrongSizes() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			eachPartner(t, q, func(t *testing.T, s *site, _ *partner) {
				readsEverything(t, s)
				deliversEverything(t, s)
			})
		})
	}
}

func readsEverything(t *testing.T, s *site) {
	s.put("r/a", "Köln,Bonn")
	s.put("r/empty", "")
	s.want("file.read", `"path":"r/a"`, `"text":"Köln,Bonn","size":10`)
	s.want("file.read", `"path":"r/a","as":"text","length":2`, `"text":"K","size":10`)
	s.want("file.read", `"path":"r/a","as":"text","offset":2`, `"text":"öln,Bonn","size":10`)
	s.want("file.read", `"path":"r/a","offset":8,"length":9`, `"text":"nn","size":10`)
	s.want("file.read", `"path":"r/empty"`, `"text":"","size":0`)

	large := lines(largeSize)
	s.put("r/large", large)
	for arguments, want := range map[string]string{`"path":"r/large"`: large, `"path":"r/a","offset":6,"length":3`: "Bon"} {
		if got, err := s.blobOf(arguments); err != nil || got != want {
			t.Errorf("the blob of %s has %d bytes, want %d: %v", arguments, len(got), len(want), err)
		}
	}
	for _, name := range []string{"a", "empty", "large"} {
		s.check(s.store.remove(s.folder + "/r/" + name))
	}
}

func deliversEverything(t *testing.T, s *site) {
	content := lines(40_000)
	for _, settings := range []string{`,"after":"keep"`, `,"after":"keep","batch":9`, `,"after":"delete","empty":"fail"`, `,"after":"delete","batch":9`} {
		s.put("a", content)
		c := s.channel(settings, keeping())
		d := c.next("a")
		if size := d.Meta["file"].(map[string]any)["size"]; size != int64(len(content)) {
			t.Errorf("with %s, the size is %v", settings, size)
		}
		s.wantContent(d, content)
		c.settle(d, connector.Dead)
		d = c.reclaim(d.ID)
		s.wantContent(d, content)
		c.settle(d, connector.Done)
		s.check(c.source.Close())
	}
	s.wantFiles()

	s.put("a", content)
	c := s.channel(`,"after":"delete","batch":9,"max_size":"32KiB"`, keeping())
	d := c.next("a")
	if d.Fault == nil || d.Fault.Code != service.CodeTooLarge {
		t.Errorf("a file above file.max_size has the fault %v", d.Fault)
	}
	c.settle(d, connector.Dead)
	s.wantFiles("failed/a", "failed/a.error.json")
}

func TestLimitsApplyToTheContent(t *testing.T) {
	t.Parallel()
	eachPartner(t, wrongSizes()["zero"], func(t *testing.T, s *site, _ *partner) {
		s.put("a", strings.Repeat("x", 8<<20+1))
		s.Refused("file.read", args(`"path":"a"`), service.CodeTooLarge, "in chunks")
		c := s.channel(`},"max_body":"1MiB","xml":{`, keeping())
		if d := c.next("a"); d.Fault == nil || !strings.Contains(d.Fault.Message, "8388609 bytes; the limit is 1048576") || d.Body != nil {
			t.Errorf("a file above max_body has the fault %v", d.Fault)
		}
		s.check(c.source.Close())
	}, "ftp")
}

// A file that is too large to be downloaded first fails once, and is then downloaded anyway.
func TestWrongSizeOfAStreamedFile(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	content := lines(80_000)
	for name, listed := range map[string]int64{"low": 79_999, "high": 80_001} {
		for _, as := range []string{"blob", "batches"} {
			t.Run(name+"-"+as, func(t *testing.T) {
				t.Parallel()
				for _, kind := range []string{"sftp", "ftp", "s3"} {
					spool := service.NewSpool(t.TempDir(), 100_000)
					eachPartner(t, quirks{size: func(int64) int64 { return listed }, spool: spool}, func(t *testing.T, s *site, _ *partner) {
						s.put("a", content)
						read := func() (string, error) { return s.blobOf(`"path":"a"`) }
						if as == "batches" {
							c := s.channel(`,"batch":9`, keeping())
							d := c.next("a")
							read = func() (string, error) { return s.contentOf(d) }
							defer func() {
								if c.settle(d, connector.Done); spool.Used() != 0 {
									t.Errorf("%d bytes remain in the spool", spool.Used())
								}
							}()
						}
						if _, err := read(); err == nil || !strings.Contains(err.Error(), "that the server reports") {
							t.Fatalf("the first attempt ended with %v", err)
						}
						if got, err := read(); err != nil || got != content {
							t.Errorf("the second attempt read %d bytes: %v", len(got), err)
						}
					}, kind)
				}
			})
		}
	}
}

func TestEntriesWithoutTypes(t *testing.T) {
	t.Parallel()
	eachPartner(t, quirks{untyped: true}, func(t *testing.T, s *site, _ *partner) {
		testOperations(t, s)
		s.check(s.store.remove(s.folder + "/a/b"))
		s.check(s.store.remove(s.folder + "/a"))
		s.check(s.store.remove(s.folder + "/c"))
		testChannel(t, s)
	}, "sftp")
}
