package consumer_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
)

const inParallel = `,"attempts":2,"file":{"settle":"0s","batch":1,"parallel":3}`

// wantIndexes compares the indexes of all calls, in ascending order.
func wantIndexes(t *testing.T, i *importer, want ...int) {
	t.Helper()
	synctest.Wait()
	var got []int
	for n := range i.seen() {
		got = append(got, i.messages[n].Batch.Index)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("the service got the batches %v, want %v", got, want)
	}
}

func TestParallelBatchesOverlap(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		release := make(chan struct{})
		dir, i := t.TempDir(), &importer{do: func(c *service.Call) error {
			if index := c.Message.Batch.Index; index == 0 || index == 4 {
				<-release
			}
			return nil
		}}
		write(t, filepath.Join(dir, "a.csv"), "n\n0\n1\n2\n3\n4\n5\n")
		n := start(t, "a", dir, typed{i}, inParallel)
		time.Sleep(6 * time.Second)
		wantIndexes(t, i, 0, 1, 2)
		if p := n.Progress(); len(p) != 1 || p[0].Batches != 0 {
			t.Errorf("while batch 0 runs, the progress is %+v", p)
		}
		release <- struct{}{}
		wantIndexes(t, i, 0, 1, 2, 3, 4) // the last one waits
		release <- struct{}{}
		time.Sleep(time.Minute)
		wantIndexes(t, i, 0, 1, 2, 3, 4, 5)
		wantFiles(t, dir, "done/DAY/a.csv")
	})
}

// A stopping node finishes the running batches, and the next node repeats none of them.
func TestParallelBatchesDrain(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		dir, i := t.TempDir(), &importer{do: func(c *service.Call) error {
			time.Sleep(time.Duration(9-c.Message.Batch.Index) * time.Second)
			return nil
		}}
		write(t, filepath.Join(dir, "a.csv"), "n\n0\n1\n2\n3\n4\n5\n")
		a := start(t, "a", dir, typed{i}, inParallel)
		time.Sleep(6 * time.Second)
		a.stop()
		wantIndexes(t, i, 0, 1, 2)
		start(t, "b", dir, typed{i}, inParallel)
		time.Sleep(time.Minute)
		wantIndexes(t, i, 0, 1, 2, 3, 4, 5)
		wantFiles(t, dir, "done/DAY/a.csv")
	})
}

// Each batch needs most of the memory for bodies, so the others are waiting for it when the node stops.
func TestParallelBatchesStartInOrder(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		release := make(chan struct{})
		dir, i := t.TempDir(), &importer{do: func(c *service.Call) error {
			if c.Message.Batch.Index == 1 {
				<-release
			}
			return nil
		}}
		row := "1," + strings.Repeat("x", 50_000) + "\n"
		write(t, filepath.Join(dir, "a.csv"), "n,text\n"+strings.Repeat(row, 5))
		a := start(t, "a", dir, typed{i}, inParallel)
		<-time.After(6 * time.Second) // simulated time, until the file is found
		go a.stop()
		synctest.Wait()
		close(release)
		a.stop()
		wantIndexes(t, i, 0, 1)
		start(t, "b", dir, typed{i}, inParallel)
		<-time.After(time.Minute) // simulated time, until the file is complete
		wantIndexes(t, i, 0, 1, 2, 3, 4)
	})
}

// The file fails with the error of its earliest failed batch, after the running ones have returned.
func TestParallelBatchFails(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		i := &importer{do: func(c *service.Call) error {
			switch c.Message.Batch.Index {
			case 0:
				time.Sleep(time.Second)
			case 1:
				time.Sleep(time.Millisecond) // an immediate failure could prevent the start of batch 2
			case 2:
				time.Sleep(9 * time.Second)
				if _, err := os.Stat(filepath.Join(dir, "failed/a.csv")); err == nil {
					t.Error("the file failed while a batch was running")
				}
				return errors.New("too late")
			}
			return failAt(1)(c)
		}}
		write(t, filepath.Join(dir, "a.csv"), "n\n0\n1\n2\n3\n4\n")
		n := start(t, "a", dir, typed{i}, inParallel)
		time.Sleep(time.Minute)
		wantIndexes(t, i, 0, 1, 1, 2)
		n.noted.want(t, "a.csv, attempt 1: 200 ", "a.csv, attempt 1: 500 internal", "a.csv, attempt 2: 500 internal")
		wantErrorFile(t, dir, "batch 1 (lines 3 to 3)", `"attempts": 2`)
	})
}

// The message log must show the file as failed, although that attempt started before the retries of batch 0.
func TestEarlyFailureIsLoggedLast(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		dir, i := t.TempDir(), &importer{do: func(c *service.Call) error {
			switch {
			case c.Message.Batch.Index == 1:
				return service.Errorf(422, "unknown_article", "no such article")
			case c.Message.Attempt < 3:
				return errors.New("try again")
			}
			return nil
		}}
		write(t, filepath.Join(dir, "a.csv"), "n\n0\n1\n2\n")
		n := start(t, "a", dir, typed{i}, strings.Replace(inParallel, `"attempts":2`, `"attempts":3`, 1))
		time.Sleep(time.Minute)
		wantIndexes(t, i, 0, 0, 0, 1)
		wantErrorFile(t, dir, "no such article")
		if n.noted.retrying {
			t.Error("the newest failed attempt is marked as retrying")
		}
	})
}

func TestParallelBatchesStopAtBadRecord(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		dir, i := t.TempDir(), &importer{}
		write(t, filepath.Join(dir, "a.csv"), "n\n0\n1\nx\n3\n4\n")
		start(t, "a", dir, typed{i}, inParallel)
		time.Sleep(time.Minute)
		wantIndexes(t, i, 0, 1)
		wantErrorFile(t, dir, "line 4", "2 earlier records")
	})
}

// With random delays, failures, stops and bad records, the service gets the batches of a sequential run, the
// last one after all others, and the report has each rejected record once.
func TestParallelBatchesMatchSequential(t *testing.T) {
	testkit.NoRerun(t)
	random := testkit.Rand(t)
	var mu sync.Mutex
	roll := func(n int) int {
		mu.Lock()
		defer mu.Unlock()
		return random.IntN(n)
	}
	run := func(content string, parallel int) (batches map[int]string, report string) {
		batches = map[int]string{}
		testkit.Bubble(t, func(t *testing.T) {
			dir, faults, running := t.TempDir(), 3*min(parallel-1, 2), 0
			i := &importer{do: func(c *service.Call) error {
				b := c.Message.Batch
				mu.Lock()
				if running++; running > parallel || b.Last && (running > 1 || len(batches) < b.Index) {
					t.Errorf("batch %+v is one of %d running, after %d have succeeded", b, running, len(batches))
				}
				mu.Unlock()
				time.Sleep(time.Duration(roll(3000)) * time.Millisecond)
				fails := roll(4) == 0
				mu.Lock()
				defer mu.Unlock()
				running--
				if fails && faults > 0 {
					faults--
					return errors.New("the database is unavailable")
				}
				batches[b.Index] = fmt.Sprint(string(c.Input), b.Last, b.Rejected)
				if b.Rejects != "" {
					text, _ := os.ReadFile(filepath.Join(dir, b.Rejects)) // compared below
					report = string(text)
				}
				return nil
			}}
			write(t, filepath.Join(dir, "a.csv"), content)
			settings := fmt.Sprintf(`,"attempts":%d,"file":{"settle":"0s","batch":2,"bad_records":"reject","parallel":%d}`, 1+roll(2), parallel)
			for round := 0; !slices.Contains(files(t, dir), "done/DAY/a.csv"); round++ {
				if round == 200 {
					t.Fatalf("the folder has %q", files(t, dir))
				}
				n := start(t, "a", dir, typed{i}, settings)
				time.Sleep(time.Duration(6+roll(20)) * time.Second)
				n.stop()
				_ = os.Rename(filepath.Join(dir, "failed/a.csv"), filepath.Join(dir, "a.csv")) // if it has failed
			}
		})
		return batches, report
	}
	for range 4 {
		var content strings.Builder
		content.WriteString("n\n0\nx\n")
		for n := range 20 + roll(20) {
			fmt.Fprintf(&content, "%s%d\n", []string{"x", "", ""}[roll(3)], n)
		}
		want, wantReport := run(content.String(), 1)
		got, report := run(content.String(), 2+roll(4))
		if fmt.Sprint(got) != fmt.Sprint(want) || report != wantReport || report == "" {
			t.Errorf("%q gives %v and the report %q, want %v and %q", &content, got, report, want, wantReport)
		}
	}
}
