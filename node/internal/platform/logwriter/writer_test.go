package logwriter_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/logwriter"
)

// stream takes lines while it is open.
type stream struct {
	gate  chan struct{} // a closed one lets all through
	fails atomic.Bool
	mu    sync.Mutex
	text  bytes.Buffer
}

func (s *stream) Write(p []byte) (int, error) {
	<-s.gate
	if s.fails.Load() {
		return 0, errors.New("no space left on device")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *stream) lines() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Split(strings.TrimSuffix(s.text.String(), "\n"), "\n")
}

func lost(n int64) []byte { return fmt.Appendf(nil, "lost %d\n", n) }

// While nobody reads, no Write waits; when somebody does, all that was kept comes in
// order, then how much is missing, then what was logged since.
func TestNobodyReads(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		s := &stream{gate: make(chan struct{})}
		w := logwriter.Open(logwriter.Config{Out: s, Lost: lost})
		const all = 10_000
		for n := range all {
			if _, err := fmt.Fprintf(w, "%d %s\n", n, strings.Repeat("x", 1000)); err != nil {
				t.Fatal(err)
			}
		}
		missing := w.Lost()
		if missing < all/3 || missing > all*2/3 {
			t.Errorf("%d of %d lines of 1 kB are lost", missing, all)
		}
		close(s.gate)
		synctest.Wait()
		got := s.lines()
		if want := all - int(missing) + 1; len(got) != want || got[want-1] != fmt.Sprint("lost ", missing) {
			t.Fatalf("%d lines came, the last is %.40q; want %d", len(got), got[len(got)-1], want)
		}
		for n, line := range got[:len(got)-1] {
			if !strings.HasPrefix(line, fmt.Sprint(n, " ")) {
				t.Fatalf("line %d is %.20q", n, line)
			}
		}
		fmt.Fprintln(w, "after")
		synctest.Wait()
		if got = s.lines(); got[len(got)-1] != "after" {
			t.Errorf("the last line is %.40q", got[len(got)-1])
		}
		w.Close(time.Second)
	})
}

// What was logged before the end is written; a stream that does not take it holds
// nobody up for longer than was said.
func TestClose(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		open, stuck := &stream{gate: make(chan struct{})}, &stream{gate: make(chan struct{})}
		close(open.gate)
		for name, s := range map[string]*stream{"open": open, "stuck": stuck} {
			w := logwriter.Open(logwriter.Config{Out: s, Lost: lost})
			for n := range 100 {
				fmt.Fprintln(w, n)
			}
			start := time.Now()
			w.Close(time.Second)
			took := time.Since(start)
			if want := map[string]time.Duration{"stuck": time.Second}[name]; took != want {
				t.Errorf("%s: closing took %s, want %s", name, took, want)
			}
			fmt.Fprintln(w, "late") // must not panic
		}
		if got := open.lines(); len(got) != 100 || got[99] != "99" {
			t.Errorf("%d lines came", len(got))
		}
		close(stuck.gate) // the goroutine ends
	})
}

// What the stream refuses is counted and told as well.
func TestStreamFails(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		s := &stream{gate: make(chan struct{})}
		close(s.gate)
		w := logwriter.Open(logwriter.Config{Out: s, Lost: lost})
		fmt.Fprintln(w, "one")
		synctest.Wait()
		s.fails.Store(true)
		fmt.Fprintln(w, "two")
		synctest.Wait()
		s.fails.Store(false)
		fmt.Fprintln(w, "three")
		synctest.Wait()
		if got := strings.Join(s.lines(), ","); got != "one,lost 1,three" {
			t.Errorf("got %s", got)
		}
		w.Close(time.Second)
	})
}
