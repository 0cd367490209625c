package logstore

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/wire/logapi"
)

// testNode is a node that logs.
type testNode struct {
	*peertest.Node
	store  *Store
	reader *Reader
	log    *slog.Logger
}

func startNodes(t *testing.T, names ...string) []*testNode {
	t.Helper()
	var all []*testNode
	for _, n := range peertest.New(t, names...) {
		b := &testNode{Node: n, store: Open(filepath.Join(t.TempDir(), "logs"))}
		b.reader = &Reader{Store: b.store, Nodes: n.Nodes}
		b.reader.Handle(n.Mux)
		b.log = slog.New(b.store.Handler(slog.DiscardHandler)).With("component", "test")
		b.store.levelVar("test").Store(int64(slog.LevelDebug)) // the stream discards everything
		all = append(all, b)
	}
	return all
}

// follow reads from a cursor until there are no more lines.
func follow(t *testing.T, b *testNode, q logapi.LogQuery) (lines []string, cursor string) {
	t.Helper()
	for {
		page, err := b.reader.Lines(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		if len(page.Items) > q.Limit {
			t.Fatalf("a page has %d lines, at most %d were wanted", len(page.Items), q.Limit)
		}
		lines = append(lines, messages(page)...)
		q.After, q.Oldest = page.Cursor, false
		if !page.More {
			return lines, page.Cursor
		}
	}
}

func messages(page logapi.LogLines) []string {
	var out []string
	for _, l := range page.Items {
		out = append(out, strings.TrimSpace(l.Node+" "+l.Message+" "+logapi.LogFields(l.Fields)))
	}
	return out
}

// TestPages pages forward and backward through the logs of three nodes: each line appears once, in
// time order.
func TestPages(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := startNodes(t, "one", "two", "three")
	var want []string
	for i := range 50 {
		b := all[i*i%3]
		b.log.Info("line", "i", i)
		logged := time.Now().UnixNano()
		testkit.Eventually(t, "the clock, which is coarse on Windows, has advanced", func() bool { return time.Now().UnixNano() > logged })
		want = append(want, fmt.Sprintf("%s line i=%d", b.Name, i))
	}
	for _, limit := range []int{1, 7, 50, 1000} {
		got, _ := follow(t, all[0], logapi.LogQuery{Limit: limit, Oldest: true})
		if !slices.Equal(got, want) {
			t.Errorf("onward by %d: %q, want %q", limit, got, want)
		}
		got = nil
		for q := (logapi.LogQuery{Limit: limit}); ; {
			page, err := all[1].reader.Lines(t.Context(), q)
			if err != nil {
				t.Fatal(err)
			}
			got = append(messages(page), got...)
			if q.Before = page.Older; q.Before == "" {
				break
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("back by %d: %q, want %q", limit, got, want)
		}
	}
}

// TestFollow follows the log while a node is unavailable: its lines appear when it returns.
func TestFollow(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := startNodes(t, "one", "two")
	all[1].Off.Store(true)
	all[0].log.Info("first")
	all[1].log.Info("unseen")
	page, err := all[0].reader.Lines(t.Context(), logapi.LogQuery{})
	if err != nil || !slices.Equal(messages(page), []string{"one first"}) || !slices.Equal(page.Coverage.Missing, []string{"two"}) {
		t.Fatalf("%+v, %v", page, err)
	}
	all[1].Off.Store(false)
	got, cursor := follow(t, all[0], logapi.LogQuery{Limit: 10, After: page.Cursor})
	if want := []string{"two unseen"}; !slices.Equal(got, want) {
		t.Errorf("after it came back: %q, want %q", got, want)
	}
	time.AfterFunc(50*time.Millisecond, func() { all[1].log.Warn("news") })
	page, err = all[0].reader.Lines(t.Context(), logapi.LogQuery{After: cursor, Wait: true})
	if want := []string{"two news"}; err != nil || !slices.Equal(messages(page), want) {
		t.Errorf("waited for: %+v, %v, want %q", page, err, want)
	}
}

func TestServiceFilter(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "one", "two")
	var readers []*Reader
	for _, n := range nodes {
		book := Open(t.TempDir())
		readers = append(readers, &Reader{Store: book, Nodes: n.Nodes})
		book.levelVar(defaultComponent).Store(int64(slog.LevelInfo))
		log := slog.New(book.Handler(slog.DiscardHandler))
		log.Info("wanted", "service", "orders")
		log.Info("another service", "service", "orders.create", "fields", map[string]string{"service": "orders"})
		log.Info("no service")
	}
	readers[1].Handle(nodes[1].Mux)
	page, err := readers[0].Lines(t.Context(), logapi.LogQuery{Service: "orders"})
	if err != nil || len(page.Items) != 2 || page.Items[0].Message != "wanted" || page.Items[1].Message != "wanted" {
		t.Errorf("got %q, %v; want the one matching line of each node", messages(page), err)
	}
	if own := readers[0].Store.search(searchRequest{Service: "orders", Limit: 1}); len(own.Lines) != 1 || own.Lines[0].Message != "wanted" {
		t.Errorf("a node returns %+v; the limit must apply after the filter", own.Lines)
	}
}
