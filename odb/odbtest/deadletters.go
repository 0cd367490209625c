package odbtest

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/odb"
)

func letter(id, channel string, second int64, body string) odb.DeadLetter {
	return odb.DeadLetter{ID: id, Channel: channel, At: time.Unix(1_800_000_000+second, 123_000).UTC(), Summary: []byte("why " + id), Body: []byte(body)}
}

func (d *durable) letters(want map[string]int64) {
	d.Helper()
	if got, err := d.CountDeadLetters(d.ctx()); err != nil || !maps.Equal(got, want) {
		d.Errorf("CountDeadLetters() = %v, %v; want %v", got, err, want)
	}
}

func severalDeadLetters(t *testing.T, d *durable) {
	limit := odb.QueueLimit{MaxMessages: 3, MaxBytes: 6}
	put := func(letters ...odb.DeadLetter) error { return d.PutDeadLetters(d.ctx(), letters, limit) }
	d.ok(put(letter("a", "one", 1, "12"), letter("b", "one", 2, "34")))
	d.ok(put(letter("b", "one", 2, "xy"), letter("c", "one", 3, "56"))) // the replaced one does not count twice
	if got, err := d.DeadLetter(d.ctx(), "b"); err != nil || string(got.Body) != "xy" {
		t.Errorf("got %+v, %v; want the second body", got, err)
	}
	if err := put(letter("d", "one", 4, ""), letter("e", "one", 5, "")); odb.KindOf(err) != odb.Conflict {
		t.Errorf("too many letters: %v", err)
	}
	for _, second := range []odb.DeadLetter{letter("f", "two", 7, ""), letter("g", "three", 7, "")} {
		if err := put(letter("f", "two", 6, ""), second); odb.KindOf(err) != odb.Invalid {
			t.Errorf("a repeated ID, or another channel: %v", err)
		}
	}
	d.letters(map[string]int64{"one": 3})
}

func deadLetterLife(t *testing.T, d *durable) {
	limit := odb.QueueLimit{MaxMessages: 2, MaxBytes: 10}
	d.ok(d.PutDeadLetter(d.ctx(), letter("a", "one", 1, "12345"), limit))
	if err := d.PutDeadLetter(d.ctx(), letter("b", "one", 2, "123456"), limit); odb.KindOf(err) != odb.Conflict {
		t.Errorf("too many bytes: %v", err)
	}
	d.ok(d.PutDeadLetter(d.ctx(), letter("b", "one", 2, ""), limit))
	if err := d.PutDeadLetter(d.ctx(), letter("c", "one", 3, ""), limit); odb.KindOf(err) != odb.Conflict {
		t.Errorf("too many letters: %v", err)
	}
	want := letter("a", "one", 4, "\x00\xff")
	d.ok(d.PutDeadLetter(d.ctx(), want, limit)) // replaces, although the channel is full
	got, err := d.DeadLetter(d.ctx(), "a")
	got.At = got.At.UTC()
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v (%v), want %+v", got, err, want)
	}
	d.ok(d.PutDeadLetter(d.ctx(), letter("b", "two", 2, ""), limit))
	d.letters(map[string]int64{"one": 1, "two": 1})
	for _, want := range []bool{true, false} {
		if found, err := d.DeleteDeadLetter(d.ctx(), "a"); err != nil || found != want {
			t.Errorf("deleted: %t, %v", found, err)
		}
	}
	d.letters(map[string]int64{"two": 1})
	d.ok(d.PutDeadLetter(d.ctx(), letter("d", "one", 5, "1234567890"), limit)) // all bytes were released
	for _, id := range []string{"a", "", "b ", "\x00\xff"} {
		if _, err := d.DeadLetter(d.ctx(), id); odb.KindOf(err) != odb.NotFound {
			t.Errorf("dead letter %q: %v", id, err)
		}
	}
}

func deadLetterPages(t *testing.T, d *durable) {
	for _, l := range []odb.DeadLetter{letter("e", "x", 1, "."), letter("b", "x", 2, "."), letter("c", "y", 2, "."), letter("d", "x", 2, "."), letter("a", "y", 3, ".")} {
		d.ok(d.PutDeadLetter(d.ctx(), l, odb.QueueLimit{}))
	}
	since := letter("", "", 2, "").At
	for want, q := range map[string]odb.DeadLetterQuery{
		"adcbe": {}, "dbe": {Channel: "x"}, "adcb": {Since: since},
		"ebcda": {Oldest: true}, "bd": {Oldest: true, Channel: "x", Since: since},
	} {
		got := ""
		for q.Limit = 2; len(got) < 10; {
			page, err := d.ListDeadLetters(d.ctx(), q)
			if d.ok(err); len(page) == 0 {
				break
			}
			for _, l := range page {
				got, q.BeforeAt, q.BeforeID = got+l.ID, l.At, l.ID
				if l.Body != nil || string(l.Summary) != "why "+l.ID {
					t.Errorf("listed %+v", l)
				}
			}
		}
		if got != want {
			t.Errorf("%+v: got %q, want %q", q, got, want)
		}
	}
}

func concurrentDeadLetters(t *testing.T, d *durable) {
	other, _ := d.again(t, d.Store).(odb.Durable)
	var work sync.WaitGroup
	var stored atomic.Int64
	for i := range 10 {
		work.Go(func() {
			err := []odb.Durable{d.Durable, other}[i%2].PutDeadLetter(d.ctx(), letter(fmt.Sprint(i), "x", 1, "."), odb.QueueLimit{MaxMessages: 4})
			if err == nil {
				stored.Add(1)
			} else if odb.KindOf(err) != odb.Conflict {
				t.Error(err)
			}
		})
	}
	if work.Wait(); stored.Load() != 4 {
		t.Errorf("%d were stored", stored.Load())
	}
	d.letters(map[string]int64{"x": 4})
}

func (d *durable) fence(holder string) odb.Lease {
	d.Helper()
	l, err := d.TakeLease(d.ctx(), "channel/x", holder, time.Hour)
	d.ok(err)
	return l
}

func (d *durable) cursor(name, after string, limit int, want string) {
	d.Helper()
	entries, err := d.ReadCursor(d.ctx(), name, after, limit)
	var got []string
	for _, e := range entries {
		got = append(got, e.Key+"="+string(e.Value))
	}
	if err != nil || strings.Join(got, " ") != want {
		d.Errorf("cursor %s after %q: %q (%v), want %q", name, after, got, err, want)
	}
}

func entry(key, value string) odb.CursorEntry { return odb.CursorEntry{Key: key, Value: []byte(value)} }

func cursorLife(t *testing.T, d *durable) {
	first := d.fence("h1")
	d.ok(d.WriteCursor(d.ctx(), "c", first, []odb.CursorEntry{entry("b", "1"), entry("0", "2"), entry("_", "3"), entry("z", "4")}))
	d.ok(d.WriteCursor(d.ctx(), "c", first, []odb.CursorEntry{entry("b", "5"), entry("z", ""), entry("b", "6")}))
	d.ok(d.WriteCursor(d.ctx(), "other", first, []odb.CursorEntry{entry("b", "7")}))
	d.cursor("c", "", 10, "0=2 _=3 b=6")
	d.cursor("c", "0", 1, "_=3")
	if err := d.WriteCursor(d.ctx(), "c", first, []odb.CursorEntry{entry("b", "8"), entry("B", "8")}); odb.KindOf(err) != odb.Invalid {
		t.Errorf("an invalid key: %v", err)
	}
	d.ok(d.ReleaseLease(d.ctx(), first))
	second := d.fence("h1")
	for _, stale := range []odb.Lease{first, {}, {Name: second.Name, Holder: "h2", Term: second.Term}} {
		if err := d.WriteCursor(d.ctx(), "c", stale, []odb.CursorEntry{entry("b", "9")}); odb.KindOf(err) != odb.Conflict {
			t.Errorf("fence %+v: %v", stale, err)
		}
	}
	d.ok(d.WriteCursor(d.ctx(), "c", second, []odb.CursorEntry{entry("0", "")}))
	d.cursor("c", "", 10, "_=3 b=6")
	for _, want := range [][]string{{"c", "other"}, {"other"}} {
		if names, err := d.CursorNames(d.ctx()); err != nil || !slices.Equal(names, want) {
			t.Errorf("names %q (%v), want %q", names, err, want)
		}
		d.ok(d.DeleteCursor(d.ctx(), "c"))
	}
}

// scan returns all payloads.
func (d *durable) scan() (all []odb.Payload) {
	d.Helper()
	for after := (odb.PayloadRef{}); ; after = all[len(all)-1].Ref {
		page, err := d.ReadPayloads(d.ctx(), after)
		if d.ok(err); len(page) == 0 {
			return all
		}
		all = append(all, page...)
	}
}

func payloadScan(t *testing.T, d *durable) {
	large := strings.Repeat("x", 600<<10) // two exceed a page
	later := publication(large, "a")
	later.Delay = time.Hour
	d.publish(publication("one", "a", "b"), later, later)
	fence := d.fence("h")
	for _, name := range []string{"k", "l"} {
		d.ok(d.PutDeadLetter(d.ctx(), letter(name, "x", 1, "body"), odb.QueueLimit{}))
		d.ok(d.WriteCursor(d.ctx(), name, fence, []odb.CursorEntry{entry("a", "old"), entry("b", large)}))
	}
	all := d.scan()
	if len(all) != 12 {
		t.Fatalf("found %d payloads, want 12", len(all))
	}
	d.ok(d.WriteCursor(d.ctx(), "l", fence, []odb.CursorEntry{entry("a", "new")}))
	d.ok(d.PutDeadLetter(d.ctx(), letter("l", "x", 1, "next"), odb.QueueLimit{}))
	var upper []odb.PayloadReplacement
	for _, p := range all {
		upper = append(upper, odb.PayloadReplacement{Payload: odb.Payload{Ref: p.Ref, Data: bytes.ToUpper(p.Data)}, Old: sha256.Sum256(p.Data)})
	}
	d.ok(d.ReplacePayloads(d.ctx(), upper))
	var got []string
	for _, p := range d.scan() {
		got = append(got, fmt.Sprintf("%.5s", p.Data))
	}
	if want := "XXXXX,XXXXX,ONE,ONE,WHY K,WHY L,BODY,next,OLD,XXXXX,new,XXXXX"; strings.Join(got, ",") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}
