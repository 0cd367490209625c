//go:build unix

package systems_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/odb"
)

// cursor is a [connector.Cursor] in memory.
type cursor struct {
	mu      sync.Mutex
	entries map[string][]byte
}

func (c *cursor) Load(context.Context) (map[string][]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.entries), nil
}

func (c *cursor) Save(_ context.Context, entries map[string][]byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.Copy(c.entries, entries)
	maps.DeleteFunc(c.entries, func(_ string, value []byte) bool { return len(value) == 0 })
	return nil
}

// channel is the source of the channel "orders" on the node "a".
type channel struct {
	*site
	source connector.Source
}

func (s *site) channel(settings string, subscription connector.Subscription) channel {
	s.t.Helper()
	return s.channelOn("a", settings, subscription)
}

func (s *site) channelOn(node, settings string, subscription connector.Subscription) channel {
	s.t.Helper()
	source, err := s.receive(node, settings, subscription)
	s.check(err)
	return channel{s, source}
}

func (s *site) receive(node, settings string, subscription connector.Subscription) (connector.Source, error) {
	s.t.Helper()
	if !strings.Contains(settings, "oldest_first") { // whether two uploads have the same time is luck
		settings = `,"oldest_first":false` + settings
	}
	decoded, err := odb.Decode("channel", []byte(`{"transport":"file","connection":"c","service":"s","file":{"settle":"0s","every":"10ms"`+settings+`}}`))
	s.check(err)
	subscription.Named = odb.Named[*odb.ChannelSpec]{Definition: odb.Definition{Name: "orders"}, S: decoded.(*odb.ChannelSpec)}
	return file.Receive(s.t.Context(), s.system, node, subscription)
}

// next requires that the next delivery is the named file.
func (c channel) next(name string) *connector.Delivery {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	d, err := c.source.Next(ctx)
	c.check(err)
	if !strings.HasPrefix(d.ID, name+"/") {
		c.t.Fatalf("got %s, want %s", d.ID, name)
	}
	return d
}

func (c channel) settle(d *connector.Delivery, v connector.Verdict) {
	c.t.Helper()
	reply, err := json.Marshal(connector.Failure{Message: d.ID, Channel: "orders", Error: "it failed"})
	c.check(errors.Join(err, d.Settle(c.t.Context(), v, reply)))
	for _, stuck := range c.source.(connector.Inspector).Inspect(c.t.Context()) {
		if stuck.Node == "" {
			c.t.Fatal(stuck.Reason)
		}
	}
}

func (c channel) wantBacklog(count int64) {
	c.t.Helper()
	if b, err := c.source.(connector.Measurer).Backlog(c.t.Context()); err != nil || b.Messages != count {
		c.t.Fatalf("the backlog is %+v, %v; want %d", b, err, count)
	}
}

func (c channel) wantFailures(count int) {
	c.t.Helper()
	if all, err := c.source.(connector.Keeper).Failures(c.t.Context(), 10); err != nil || len(all) != count {
		c.t.Fatalf("the failures are %+v, %v; want %d", all, err, count)
	}
}

func (c channel) reclaim(id string) *connector.Delivery {
	c.t.Helper()
	d, err := c.source.(connector.Reclaimer).Reclaim(c.t.Context(), id)
	c.check(err)
	if _, err := c.source.(connector.Reclaimer).Reclaim(c.t.Context(), id); d.ID != id || !d.Redelivered || !errors.Is(err, connector.ErrNotDead) {
		c.t.Fatalf("reclaimed %+v; a second caller got %v", d, err)
	}
	return d
}

func testChannel(t *testing.T, s *site) {
	for _, name := range []string{"a.txt", "b.txt", "c.txt", "x.part", "sub/d.txt"} {
		s.put(name, name)
	}
	c := s.channel("", connector.Subscription{})
	s.check(c.source.(connector.Prober).Probe(t.Context()))
	c.wantBacklog(3)
	a, b, unsettled := c.next("a.txt"), c.next("b.txt"), c.next("c.txt")
	if string(a.Body) != "a.txt" {
		t.Errorf("the body is %q", a.Body)
	}
	c.wantBacklog(0)
	c.settle(a, connector.Done)
	c.settle(b, connector.Dead)
	s.check(c.source.Close())
	s.wantFiles("c.txt", "done/*/a.txt", "failed/b.txt", "failed/b.txt.error.json", "sub/d.txt", "x.part")

	s.put("a.txt", "the name is reused")
	c = s.channel("", connector.Subscription{})
	c.settle(c.next("a.txt"), connector.Done)
	if again := c.next("c.txt"); again.ID != unsettled.ID {
		t.Errorf("the ID changed from %s to %s", unsettled.ID, again.ID)
	}
	s.check(c.source.Close())
	s.wantFiles("c.txt", "done/*/a-*.txt", "done/*/a.txt", "failed/b.txt", "failed/b.txt.error.json", "sub/d.txt", "x.part")
}

func testResend(t *testing.T, s *site) {
	s.put("a", "first")
	s.put("b", "second")
	c := s.channel("", connector.Subscription{})
	a, b := c.next("a"), c.next("b")
	c.settle(a, connector.Dead)
	c.settle(b, connector.Dead)
	for _, v := range []connector.Verdict{connector.Returned, connector.Dead, connector.Done} {
		c.wantFailures(2)
		d := c.reclaim(a.ID)
		if string(d.Body) != "first" {
			t.Errorf("the body is %q", d.Body)
		}
		c.settle(d, v)
	}
	s.check(c.source.(connector.Reclaimer).Discard(t.Context(), b.ID))
	c.wantFailures(0)
	s.wantFiles("discarded/*/b", "discarded/*/b.error.json", "done/*/a")
}

// checkJournal requires that a journal has want. It then cuts and extends it, and returns the result.
func (c channel) checkJournal(d *connector.Delivery, want []byte) []byte {
	c.t.Helper()
	j, err := d.Stream.Journal(c.t.Context())
	c.check(err)
	if got, err := io.ReadAll(io.NewSectionReader(j, 0, 1<<30)); err != nil || !bytes.Equal(got, want) {
		c.t.Fatalf("the journal has %d bytes, want %d: %v", len(got), len(want), err)
	}
	random := testkit.Rand(c.t)
	want = want[:len(want)/3]
	c.check(j.Truncate(int64(len(want))))
	for _, size := range []int{1 + random.IntN(100), 70_000 + random.IntN(1000), 1} {
		more := randomBytes(c.t, size)
		_, err := j.WriteAt(more, int64(len(want)))
		c.check(err)
		want = append(want, more...)
	}
	c.check(errors.Join(j.Sync(), j.Close()))
	return want
}

// A journal follows its file through a restart and a resend.
func testJournal(t *testing.T, s *site) {
	s.put("a.csv", "n\n1\n")
	c := s.channel(`,"batch":1,"after":"delete"`, connector.Subscription{})
	written := c.checkJournal(c.next("a.csv"), nil)
	s.check(c.source.Close())
	c = s.channel(`,"batch":1,"after":"delete"`, connector.Subscription{})
	d := c.next("a.csv")
	written = c.checkJournal(d, written)
	c.settle(d, connector.Dead)
	d = c.reclaim(d.ID)
	c.checkJournal(d, written)
	content, err := d.Stream.Open(t.Context())
	s.check(err)
	if got, err := io.ReadAll(io.NewSectionReader(content, 0, d.Stream.Size)); string(got) != "n\n1\n" || errors.Join(err, content.Close()) != nil {
		t.Errorf("the content is %q: %v", got, err)
	}
	report, err := d.Stream.Rejects(t.Context(), strings.NewReader("report"))
	s.check(err)
	c.settle(d, connector.Done)
	s.wantFiles(report)
}

func testMarker(_ *testing.T, s *site) {
	const settings = `,"done_file":"{stem}.ok","after":"delete"`
	for _, name := range []string{"a.csv", "b.csv", "b.xml", "b.OK", "orphan.ok"} {
		s.put(name, "x")
	}
	c := s.channel(settings, connector.Subscription{})
	c.wantBacklog(3) // a.csv waits for its marker
	c.settle(c.next("b.csv"), connector.Done)
	s.wantFiles("a.csv", "b.OK", "b.xml", "orphan.ok")
	c.next("b.xml")
	s.check(c.source.Close()) // the marker returns with the file
	c = s.channel(settings, connector.Subscription{})
	c.settle(c.next("b.xml"), connector.Done)
	s.wantFiles("a.csv", "orphan.ok")
	s.put("a.ok", "")
	c.settle(c.next("a.csv"), connector.Done)
	s.wantFiles("orphan.ok")
}

// On a read-only channel, the marker of an earlier version does not release a file.
func testOldMarker(t *testing.T, s *site) {
	s.put("a.done", "")
	testkit.Eventually(t, "the file is newer than its marker", func() bool {
		s.put("a", "half")
		data, err := s.system.Stat(t.Context(), "a")
		marker, markerErr := s.system.Stat(t.Context(), "a.done")
		s.check(errors.Join(err, markerErr))
		return data.Modified.After(marker.Modified)
	})
	s.put("b", "whole")
	s.put("b.done", "")
	c := s.channel(`,"after":"keep","done_file":"{name}.done"`, connector.Subscription{Cursor: &cursor{entries: map[string][]byte{}}})
	c.settle(c.next("b"), connector.Done)
	c.wantBacklog(1)
	s.put("a", "whole")
	s.put("a.done", "")
	if d := c.next("a"); string(d.Body) != "whole" {
		t.Errorf("got %q, want the complete file", d.Body)
	}
}

func testKeep(t *testing.T, s *site) {
	const settings = `,"after":"keep","batch":1`
	stored := &cursor{entries: map[string][]byte{}}
	for _, name := range []string{"a", "b", "c", "d"} {
		s.put(name, name)
	}
	c := s.channel(settings, connector.Subscription{Cursor: stored})
	c.settle(c.next("a"), connector.Done)
	b, discarded := c.next("b"), c.next("c")
	written := c.checkJournal(b, nil)
	c.settle(b, connector.Dead)
	c.settle(discarded, connector.Dead)
	c.next("d")
	s.check(c.source.Close())

	c = s.channel(settings, connector.Subscription{Cursor: stored})
	c.wantBacklog(1)
	c.settle(c.next("d"), connector.Done)
	c.wantFailures(2)
	b = c.reclaim(b.ID)
	c.checkJournal(b, written)
	c.settle(b, connector.Done)
	s.check(c.source.(connector.Reclaimer).Discard(t.Context(), discarded.ID))
	c.wantFailures(0)
	c.wantBacklog(0)
	s.wantFiles("a", "b", "c", "d")

	s.check(errors.Join(s.store.remove(path.Join(s.folder, "a")), s.store.remove(path.Join(s.folder, "c"))))
	s.put("d", "a new version")
	changed := c.next("d")
	want := 2 // the outcomes of b and d
	if _, remote := s.system.(file.Remote); remote {
		want++ // the running download
	}
	if len(stored.entries) != want {
		t.Errorf("the cursor has %d entries, want %d", len(stored.entries), want)
	}
	s.put("d", "replaced during the call")
	if _, err := changed.Stream.Open(t.Context()); err == nil {
		t.Error("another version was opened under the old ID")
	}
}

func testOldestFirst(t *testing.T, s *site) {
	const older, newer = "stock-31.01.csv", "stock-01.02.csv"
	s.put(older, "x")
	if s.root != "" { // an FTP listing can have only minutes
		yesterday := time.Now().Add(-24 * time.Hour)
		s.check(os.Chtimes(filepath.Join(s.root, s.folder, older), yesterday, yesterday))
	}
	testkit.Eventually(t, "the files have different times", func() bool {
		s.put(newer, "x")
		files, err := s.system.List(t.Context(), ".")
		s.check(err)
		return !files[0].Modified.Equal(files[1].Modified)
	})
	c := s.channel(`,"oldest_first":true`, connector.Subscription{})
	c.settle(c.next(older), connector.Done)
	c.settle(c.next(newer), connector.Done)
}

func testOrphans(t *testing.T, s *site) {
	if s.root == "" {
		t.Skip("S3 has no claims")
	}
	s.put("work/down/orders/1", "x")
	s.put("work/removed/orders/2", "x")
	s.put("work/removed/other/3", "x")
	c := s.channel(`,"after":"delete"`, connector.Subscription{Left: func(node string) bool { return node == "removed" }})
	d := c.next("2")
	if !d.Redelivered {
		t.Error("an adopted file does not count as redelivered")
	}
	c.settle(d, connector.Done)
	s.wantFiles("work/down/orders/1", "work/removed/other/3")
	upgrading := true // the other node may be processing its file without the lease
	c = s.channel(`,"after":"delete"`, connector.Subscription{Exclusive: true, Upgrading: func() bool { return upgrading }})
	s.put("4", "x")
	c.settle(c.next("4"), connector.Done)
	upgrading = false
	c.settle(c.next("1"), connector.Done)
	s.wantFiles("work/removed/other/3")
}

func testInPlace(t *testing.T, s *site) {
	if s.root != "" {
		t.Skip("files are claimed by renaming them")
	}
	// A node was killed between the copy and the deletion.
	s.put("a", "processed")
	s.put(path.Join("done", time.Now().Format(time.DateOnly), "a"), "processed")
	c := s.channel("", connector.Subscription{})
	c.settle(c.next("a"), connector.Done)
	s.wantFiles("done/*/a")

	s.put("b", "one")
	first := c.next("b")
	s.wantFiles("b", "done/*/a")
	s.put("b", "two") // the same size, and often the same second
	c.settle(first, connector.Done)
	second := c.next("b")
	if string(second.Body) != "two" || second.ID == first.ID {
		t.Errorf("after %s came %s with %q", first.ID, second.ID, second.Body)
	}
	c.settle(second, connector.Dead)
	c.wantBacklog(0)

	if testkit.In(testkit.Chaos) {
		large := string(randomBytes(t, 65<<20))
		s.put("large", large)
		s.check(s.system.Rename(t.Context(), "large", "moved"))
		if s.get("moved") != large {
			t.Error("the copy in parts differs")
		}
	}
}
