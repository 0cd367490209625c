package embedded

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"signalbox.internal/build/testkit"
)

func TestOnlyRecordsThatContinueTheLogAreLoaded(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	incr := func(frames []byte, term, number, timeMS int64) []byte {
		return appendFrame(frames, record{Position: Position{Term: term, Number: number}, timeMS: timeMS, commands: [][]string{{"INCR", "n"}}})
	}
	log := incr(appendFrame([]byte(magic), record{}), 3, 1, 100)
	for name, tc := range map[string]struct {
		spilled []byte
		want    string
	}{
		"next":         {incr(nil, 3, 2, 101), "2"},
		"overlapping":  {incr(incr(nil, 3, 1, 100), 3, 2, 101), "2"},
		"diverged":     {incr(incr(nil, 3, 1, 99), 3, 2, 101), "1"},
		"after a gap":  {incr(nil, 3, 3, 101), "1"},
		"earlier term": {incr(nil, 2, 2, 101), "1"},
		"torn":         {incr(nil, 3, 2, 101)[:12], "1"},
	} {
		path := filepath.Join(t.TempDir(), "redis.log")
		for file, content := range map[string][]byte{path: log, path + reserveSuffix: tc.spilled} {
			if err := os.WriteFile(file, content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		d, err := Open(Config{File: path})
		if err != nil {
			t.Fatal(err)
		}
		if got := d.Do("GET", "n"); got != tc.want {
			t.Errorf("%s: got %v, want %s", name, got, tc.want)
		}
		_ = d.file.close()
	}
}

func TestWritesWaitForASlowDisk(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		r := newReserve(filepath.Join(t.TempDir(), "redis.log"))
		r.resume(0)
		for _, succeeds := range []bool{true, false} {
			r.addPending(maxPending)
			admitted := make(chan bool, 1)
			go func() { admitted <- r.claim(Grows, 1) }()
			if synctest.Wait(); len(admitted) > 0 {
				t.Fatal("a write did not wait for the sync")
			}
			if succeeds {
				r.resume(maxPending)
			} else {
				r.suspend(true)
			}
			if got := <-admitted; got != succeeds {
				t.Errorf("admitted is %t, want %t", got, succeeds)
			}
		}
	})
}
