package folder_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/folder"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/hostfs"
)

// box has the connection in to the node's own folder, and out to one that its settings name.
type box struct {
	*connectortest.Box
	own, out string
}

func newBox(t *testing.T) *box {
	t.Helper()
	b := &box{own: filepath.Join(t.TempDir(), "files"), out: t.TempDir()}
	b.Box = connectortest.New(t, folder.Connector{Own: b.own, Roots: []string{b.out}})
	b.Put(connectortest.Specs{"in": `{"type":"folder","folder":{"root":"in"}}`, "out": `{"type":"folder","folder":{"root":"` + filepath.ToSlash(b.out) + `"}}`})
	return b
}

// is runs an operation and compares its answer, from which times are taken out.
func (b *box) is(op, args, want string) {
	b.T.Helper()
	got := regexp.MustCompile(`"modified":"[^"]+Z"`).ReplaceAllString(b.Must(op, args), `"modified":T`)
	got = regexp.MustCompile(`"size":\d+,("modified":T,"folder":true)`).ReplaceAllString(got, `"size":SIZE,$1`)
	if got != want {
		b.T.Errorf("%s %s =\n%s, want\n%s", op, args, got, want)
	}
}

// holds compares what is in the file.
func (b *box) holds(path, want string) {
	b.T.Helper()
	got, err := os.ReadFile(path)
	if err != nil || string(got) != want {
		b.T.Errorf("%s has %q, %v; want %q", path, got, err, want)
	}
}

func TestOperations(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	b.is("file.list", `{"connection":"in"}`, `[]`)
	b.is("file.write", `{"connection":"in","path":"day/b.txt","text":"Grüße"}`, `{"name":"b.txt","path":"day/b.txt","size":7,"modified":T,"folder":false}`)
	b.holds(filepath.Join(b.own, "in/day/b.txt"), "Grüße")
	b.is("file.read", `{"connection":"in","path":"day/b.txt"}`, `{"text":"Grüße","size":7,"modified":T}`)
	b.is("file.read", `{"connection":"in","path":"day/b.txt","offset":1,"length":1}`, `{"text":"r","size":7,"modified":T}`)
	b.is("file.read", `{"connection":"in","path":"day/b.txt","offset":9}`, `{"text":"","size":7,"modified":T}`)

	b.Must("file.write", `{"connection":"in","path":"day/a.CSV","text":"Grüße","charset":"windows-1252"}`)
	b.holds(filepath.Join(b.own, "in/day/a.CSV"), "Gr\xfc\xdfe")
	b.is("file.read", `{"connection":"in","path":"day/a.CSV"}`, `{"base64":"R3L832U=","size":5,"modified":T}`)
	b.is("file.read", `{"connection":"in","path":"day/a.CSV","charset":"windows-1252"}`, `{"text":"Grüße","size":5,"modified":T}`)
	b.Refused("file.read", `{"connection":"in","path":"day/a.CSV","charset":"utf-8"}`, "file_failed", "not valid utf-8")
	b.Must("file.write", `{"connection":"in","path":"day/c.json","json":{"a":[1.50]}}`)
	b.holds(filepath.Join(b.own, "in/day/c.json"), `{"a":[1.50]}`)
	b.Must("file.write", `{"connection":"in","path":"day/c.json","base64":"AP8=","replace":true}`)
	b.holds(filepath.Join(b.own, "in/day/c.json"), "\x00\xff")

	b.is("file.list", `{"connection":"in","path":"day","pattern":"*.csv"}`, `[{"name":"a.CSV","path":"day/a.CSV","size":5,"modified":T,"folder":false}]`)
	b.is("file.stat", `{"connection":"in","path":"nothing"}`, `null`)
	b.is("file.move", `{"connection":"in","path":"day/a.CSV","to":"done/a.csv"}`, `{"name":"a.csv","path":"done/a.csv","size":5,"modified":T,"folder":false}`)
	b.is("file.stat", `{"connection":"in","path":"day/a.CSV"}`, `null`)
	b.is("file.move", `{"connection":"in","path":"done","to":"kept/done"}`, `{"name":"done","path":"kept/done","size":SIZE,"modified":T,"folder":true}`)
	b.is("file.delete", `{"connection":"in","path":"kept/done/a.csv"}`, `true`)
	b.is("file.delete", `{"connection":"in","path":"kept/done/a.csv"}`, `false`)
	b.is("file.delete", `{"connection":"in","path":"kept/done"}`, `true`)
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	b.Must("file.write", `{"connection":"out","path":"a","text":"first"}`)
	b.Must("file.write", `{"connection":"out","path":"b","text":"other"}`)
	for _, tc := range []struct{ op, args, code, part, reason string }{
		{"file.write", `"path":"a","text":"x"`, "file_failed", "cannot write a: it already exists", "exists"},
		{"file.move", `"path":"b","to":"a"`, "file_failed", "cannot move b to a: it already exists", "exists"},
		{"file.move", `"path":"c","to":"new/c"`, "file_failed", "cannot move c: it does not exist", "not_found"},
		{"file.read", `"path":"c"`, "file_failed", "cannot read c: it does not exist", "not_found"},
		{"file.read", `"path":"."`, service.CodeArguments, "a file path is required", ""},
		{"file.read", `"path":"a","length":-1`, service.CodeArguments, "can be negative", ""},
		{"file.list", `"path":"a"`, "file_failed", "not a folder", "failed"},
		{"file.list", `"pattern":"["`, service.CodeArguments, "such as *.csv", ""},
		{"file.write", `"path":"a/b","text":"x"`, "file_failed", "not a folder", "failed"},
		{"file.write", `"path":"x"`, service.CodeArguments, "exactly one", ""},
		{"file.write", `"path":"x","text":"","json":1`, service.CodeArguments, "exactly one", ""},
		{"file.write", `"path":"x","text":"ж","charset":"latin1"`, service.CodeArguments, "cannot be encoded", ""},
		{"file.write", `"path":"x","base64":"?"`, service.CodeArguments, "is not valid base64", ""},
	} {
		err := b.Refused(tc.op, `{"connection":"out",`+tc.args+`}`, tc.code, tc.part)
		if got := connectortest.Detail(err, "reason"); got != tc.reason {
			t.Errorf("%s %s: reason %q, want %q", tc.op, tc.args, got, tc.reason)
		}
	}
	b.holds(filepath.Join(b.out, "a"), "first")
	if left, err := os.ReadDir(b.out); err != nil || len(left) != 2 {
		t.Errorf("refused calls left %v, %v", left, err)
	}
	if h := b.HealthOf("out"); h.State != outgoing.Up {
		t.Errorf("a file that is missing makes the folder %s", h.State)
	}
}

// Whoever reads while others write finds one text or the other, never half of one.
func TestFilesAreWhole(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	b := newBox(t)
	write := func(letter string) {
		b.Must("file.write", fmt.Sprintf(`{"connection":"in","path":"a","replace":true,"text":%q}`, strings.Repeat(letter, 100_000)))
	}
	write("a")
	var writers sync.WaitGroup
	for _, letter := range []string{"b", "c"} {
		writers.Go(func() {
			for range 20 {
				write(letter)
			}
		})
	}
	for range 100 {
		body, err := hostfs.ReadFile(filepath.Join(b.own, "in/a"))
		if err != nil || len(body) != 100_000 || strings.Trim(string(body), string(body[:1])) != "" {
			t.Fatalf("read %d bytes, %v", len(body), err)
		}
	}
	writers.Wait()
	if all, err := os.ReadDir(filepath.Join(b.own, "in")); err != nil || len(all) != 1 {
		t.Errorf("left are %v, %v", all, err)
	}
}
