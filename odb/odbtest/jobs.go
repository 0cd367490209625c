package odbtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/odb"
)

// job is the spec of a job that leads to others.
func job(success, failure string) string {
	spec := `{"service":"s","interval":"1h"`
	if success != "" {
		spec += `,"on_success":"` + success + `"`
	}
	if failure != "" {
		spec += `,"on_error":"` + failure + `"`
	}
	return spec + "}"
}

// loopsOfJobs makes sure that jobs never lead back to themselves, whichever way they
// would come to.
func loopsOfJobs(_ *testing.T, w *world) {
	w.must(service("s"), create("job", "a", job("", "")), create("job", "b", job("a", "")), create("job", "c", job("a", "b")))
	for name, tc := range map[string]struct {
		changes []odb.Change
		want    string
	}{
		"itself":              {[]odb.Change{create("job", "x", job("x", ""))}, "/on_success: circular reference: x → x"},
		"two":                 {[]odb.Change{update("job", "a", 1, job("", "b"))}, "/on_error: circular reference: a → b → a"},
		"in one set":          {[]odb.Change{create("job", "x", job("y", "")), create("job", "y", job("", "x"))}, "circular reference: x → y → x"},
		"set and stored":      {[]odb.Change{create("job", "x", job("c", "")), update("job", "a", 1, job("x", ""))}, " → a"},
		"renamed":             {[]odb.Change{rename("job", "b", "z", 1), update("job", "a", 1, job("z", ""))}, "a → z → a"},
		"takes over the name": {[]odb.Change{remove("job", "a", 1), create("job", "a", job("b", ""))}, "a → b → a"},
		"renamed into it":     {[]odb.Change{remove("job", "a", 1), rename("job", "c", "a", 1)}, "circular reference"},
	} {
		_, err := w.try(tc.changes...)
		if odb.KindOf(err) != odb.Invalid || !strings.Contains(fmt.Sprint(err), tc.want) {
			w.Errorf("%s: %v; want %q", name, err, tc.want)
		}
	}
	// What leads round only for as long as the set is not whole is good.
	w.must(update("job", "a", 1, job("b", "")), update("job", "b", 1, job("", "")), update("job", "c", 1, job("", "a")))
	w.must(rename("job", "a", "b", 2), rename("job", "b", "a", 2))
	w.holds("job", "b", job("a", ""))
	w.must(remove("job", "b", 3), update("job", "c", 3, job("a", "")))
}

// loopsAtOnce has two change sets, each good alone, try to make a loop together.
func loopsAtOnce(_ *testing.T, w *world) {
	w.must(service("s"), create("job", "a", job("", "")), create("job", "b", job("", "")))
	second := w.again(w.TB, w.Store)
	var errs [2]error
	g := new(errgroup.Group)
	for i, c := range []odb.Change{update("job", "a", 1, job("b", "")), update("job", "b", 1, job("a", ""))} {
		g.Go(func() error {
			_, errs[i] = []odb.Store{w.Store, second}[i].Apply(w.ctx(), odb.ChangeSet{Actor: someone, Changes: []odb.Change{c}})
			return nil
		})
	}
	_ = g.Wait() // they return none
	if (errs[0] == nil) == (errs[1] == nil) || odb.KindOf(errs[0]) != odb.Invalid && odb.KindOf(errs[1]) != odb.Invalid {
		w.Errorf("of two links that make a loop one has to be refused: %v", errs)
	}
}

func pausedJobs(_ *testing.T, w *world) {
	l := w.lead()
	state := func(job string) odb.JobState {
		w.Helper()
		all, err := w.JobStates(w.ctx())
		if err != nil {
			w.Fatal(err)
		}
		for _, s := range all {
			if s.Job == job {
				if s.Since.IsZero() || time.Since(s.Since).Abs() > time.Minute {
					w.Errorf("it is so since %v", s.Since)
				}
				s.Since = time.Time{}
				return s
			}
		}
		return odb.JobState{}
	}
	is := func(want odb.JobState) {
		w.Helper()
		if got := state(want.Job); got != want {
			w.Errorf("the state is %+v, want %+v", got, want)
		}
	}
	pause := func(s odb.JobState) {
		w.Helper()
		if err := w.PauseJob(w.ctx(), s); err != nil {
			w.Fatal(err)
		}
	}
	pause(odb.JobState{Job: odb.AllJobs, Paused: true, Until: noon, By: "alice", Why: "stocktaking"})
	is(odb.JobState{Job: odb.AllJobs, Paused: true, Until: noon, By: "alice", Why: "stocktaking"})
	w.wrote(l, odb.RunSet{States: []odb.JobState{{Job: "a", Fired: 5, Failures: 3, Counted: "@daily"}}})
	is(odb.JobState{Job: "a", Fired: 5, Failures: 3, Counted: "@daily"})
	// The scheduler pauses it by itself.
	w.wrote(l, odb.RunSet{States: []odb.JobState{{Job: "a", Fired: 6, Failures: 4, Counted: "@daily", Paused: true, Why: "4 failures"}}})
	is(odb.JobState{Job: "a", Fired: 6, Failures: 4, Counted: "@daily", Paused: true, Why: "4 failures"})
	pause(odb.JobState{Job: "a", By: "bob"})
	is(odb.JobState{Job: "a", Fired: 6, Counted: "@daily", By: "bob"})
	// What the leader read before that pauses it no more.
	w.wrote(l, odb.RunSet{States: []odb.JobState{{Job: "a", Fired: 7, Paused: true, Since: noon}}})
	is(odb.JobState{Job: "a", Fired: 7, By: "bob"})
	pause(odb.JobState{Job: "a", Paused: true, By: "bob"})
	w.wrote(l, odb.RunSet{States: []odb.JobState{{Job: "a", Fired: 8, Paused: true, Why: "failures"}}})
	is(odb.JobState{Job: "a", Fired: 8, Paused: true, By: "bob"})
	w.refused(w.PauseJob(w.ctx(), odb.JobState{}), odb.Invalid, "/job")
}

// freedRuns makes sure that only runs go that ended long ago and do not wait for an operator.
func freedRuns(_ *testing.T, w *world) {
	l := w.lead()
	long, now := time.Now().Add(-91*24*time.Hour), time.Now()
	run := func(job string, planned, finished time.Time, s odb.RunState) odb.Run {
		r := claimed(job, planned.Truncate(time.Microsecond).UTC())
		r.State, r.Finished = s, finished
		return r
	}
	runs := []odb.Run{
		run("backfill", long, now, odb.RunDone), run("open", long, time.Time{}, odb.RunStarted), run("new", now, now, odb.RunDone),
	}
	undecided, own, restored := run("undecided", long, long, odb.RunUnknown), run("own", long, long, odb.RunUnknown), run("restored", long, long, odb.RunUnknown)
	undecided.Attempt, own.Own, restored.Attempt = 1, true, 0
	runs = append(runs, undecided, own, restored, run("dismissed", long, long, odb.RunDismissed))
	for i := range 597 {
		runs = append(runs, run("old", long.Add(-time.Duration(i)*time.Second), long, odb.RunFailed))
	}
	w.wrote(l, odb.RunSet{New: append(runs, run("skipped", long, time.Time{}, odb.RunSkipped))})
	keep := odb.Retention{RunDays: 90}
	planned, err := w.Storage(w.ctx(), keep, 0)
	if err != nil {
		w.Fatal(err)
	}
	if s := planned.Stored[3]; s.What != "runs" || s.Kept != 605 || s.Spare != 601 || s.Bytes == 0 {
		w.Errorf("before: %+v", s)
	}
	done, err := w.Free(w.ctx(), keep, 0)
	if s := done.Stored[3]; err != nil || s.Kept != 4 || s.Spare != 601 || done.Removed() != "601 runs" {
		w.Errorf("after: %+v, %v", s, err)
	}
	for _, r := range w.listed(odb.RunQuery{}) {
		if r.Job != "backfill" && r.Job != "open" && r.Job != "new" && r.Job != "undecided" {
			w.Errorf("the run of %s is left", r.Job)
		}
	}
	if done, err = w.Free(w.ctx(), odb.Retention{}, 0); err != nil || done.Removed() != "" {
		w.Errorf("without a limit: %+v, %v", done, err)
	}
}
