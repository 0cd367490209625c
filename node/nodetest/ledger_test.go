package nodetest_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/odb"
)

// check compares what the ledger has with what was due, with what the services say, and with
// who led when.
func (p *plant) check() {
	p.t.Helper()
	begun := p.terms()
	jobs, err := p.Boxes[0].API.AllDefinitions(p.t.Context(), definitionapi.ListDefinitionsInput{Kind: "job"})
	if err != nil || len(jobs) != jobsOfPlant {
		p.t.Fatalf("%d jobs, %v", len(jobs), err)
	}
	firings, again := 0, 0
	for _, job := range jobs {
		runs := p.runs(job)
		log := p.entries(job.Name)
		if len(runs) == 0 {
			p.t.Fatalf("%s was never called", job.Name)
		}
		if late := runs[0].Planned.Sub(p.made); late > jobInterval+time.Second {
			p.t.Errorf("%s was first planned %v after it was made", job.Name, late)
		}
		if rest := p.over.Sub(runs[len(runs)-1].Planned); rest > jobInterval {
			p.t.Errorf("%s was last planned %v before it ended", job.Name, rest)
		}
		for i, r := range runs {
			p.checkRun(r, log, begun)
			if i > 0 && r.Planned.Sub(runs[i-1].Planned) != jobInterval {
				p.t.Errorf("%s: after the firing of %s comes that of %s", job.Name, runs[i-1].Planned, r.Planned)
			}
			before := len(log)
			for attempt := 1; attempt <= r.Attempt; attempt++ {
				delete(log, fmt.Sprintf("%s-%d", r.ID, attempt))
			}
			again += max(0, before-len(log)-1)
		}
		if len(log) > 0 {
			p.t.Errorf("%s was called without a row in the ledger: %v", job.Name, log)
		}
		firings += len(runs)
	}
	p.t.Logf("%d firings, one row each, %d calls made again; %d terms; longest without a leader: %v", firings, again, len(begun), p.worst)
}

// runs returns the rows of a job, oldest first.
func (p *plant) runs(job odb.Definition) (all []odb.Run) {
	p.t.Helper()
	if p.store == nil {
		all, err := p.askRuns(jobapi.ListRunsInput{Job: job.Name, Limit: 1000})
		if err != nil {
			p.t.Fatal(err)
		}
		slices.Reverse(all)
		return all
	}
	q := odb.RunQuery{Job: job.ID, Oldest: true, Limit: 1000}
	for {
		page, err := p.store.ListRuns(p.t.Context(), q)
		if err != nil {
			p.t.Fatal(err)
		}
		all = append(all, page...)
		if len(page) < q.Limit {
			return all
		}
		q.Before = page[len(page)-1].ID
	}
}

// newest returns the last runs of the jobs, and those that are not over.
func (p *plant) newest() (last, open []odb.Run, err error) {
	states := []odb.RunState{odb.RunPlanned, odb.RunClaimed, odb.RunStarted}
	if p.store != nil {
		last, err = p.store.ListRuns(p.t.Context(), odb.RunQuery{Own: new(bool), Limit: jobsOfPlant})
		if err == nil {
			open, err = p.store.ListRuns(p.t.Context(), odb.RunQuery{States: states})
		}
		return last, open, err
	}
	words := make([]string, len(states))
	for i, s := range states {
		words[i] = string(s)
	}
	last, err = p.askRuns(jobapi.ListRunsInput{Own: new(bool), Limit: jobsOfPlant, From: p.over.Add(-2 * jobInterval)})
	if err == nil {
		open, err = p.askRuns(jobapi.ListRunsInput{State: words})
	}
	return last, open, err
}

// askRuns has a node read the ledger, page by page, the newest first.
func (p *plant) askRuns(q jobapi.ListRunsInput) (all []odb.Run, err error) {
	for {
		page, err := p.Boxes[0].API.Call(p.t.Context(), jobapi.ListRuns, q)
		if err != nil {
			return nil, err
		}
		for _, r := range page.Items {
			all = append(all, odb.Run{
				ID: r.ID, Name: r.Job, Planned: r.Planned, State: odb.RunState(r.State), Reason: r.Reason, Finished: r.Finished, Term: r.Term, Attempt: r.Attempt,
			})
		}
		if q.Before = page.Next; q.Before == "" {
			return all, nil
		}
	}
}

// checkRun wants a run to be done, by the services' own log too, and written by who led then.
func (p *plant) checkRun(r odb.Run, log map[string]string, begun map[int64]time.Time) {
	p.t.Helper()
	if r.State != odb.RunDone {
		p.t.Errorf("%s of %s is %s: %s", r.Name, r.Planned, r.State, r.Reason)
		return
	}
	said, called := log[fmt.Sprintf("%s-%d", r.ID, r.Attempt)]
	if planned, err := time.Parse(time.RFC3339, said); !called || err != nil || !planned.Equal(r.Planned) {
		p.t.Errorf("%s of %s is done in attempt %d, but its service says %q", r.Name, r.Planned, r.Attempt, said)
	}
	// Two clocks of one box that are read through the database differ by some milliseconds.
	if next, over := begun[r.Term+1]; over && r.Finished.After(next.Add(50*time.Millisecond)) {
		p.t.Errorf("%s of %s was written in term %d at %s, but term %d began at %s", r.Name, r.Planned, r.Term, r.Finished, r.Term+1, next)
	}
}

var leaseTaken = regexp.MustCompile(`(?m)^time=(\S+) .*msg="lease acquired".* lease=scheduler term=(\d+)`)

// terms returns when each term began, as the leaders have logged it. None is left out.
func (p *plant) terms() map[int64]time.Time {
	p.t.Helper()
	begun := map[int64]time.Time{}
	lives := p.lives
	for _, b := range p.Boxes {
		lives = append(lives, b.Process)
	}
	for _, life := range lives {
		for _, line := range leaseTaken.FindAllStringSubmatch(life.Stderr(), -1) {
			at, err := time.Parse(time.RFC3339Nano, line[1])
			term, err2 := strconv.ParseInt(line[2], 10, 64)
			if _, again := begun[term]; again || err != nil || err2 != nil {
				p.t.Errorf("term %s was taken twice, or not told: %v %v", line[2], err, err2)
			}
			begun[term] = at
		}
	}
	for term := range int64(len(begun)) {
		if begun[term+1].IsZero() {
			p.t.Errorf("of %d terms the number %d is missing", len(begun), term+1)
		}
	}
	return begun
}
