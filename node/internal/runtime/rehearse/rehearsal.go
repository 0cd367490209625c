package rehearse

import (
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// Limits of a rehearsal.
const (
	maxSampleTime  = 2 * time.Minute // for all runs of a sample
	maxObserved    = 64 << 20        // bytes of one version's results for a sample
	maxResponses   = 64 << 20        // bytes of the responses for a sample, and of those retained from earlier samples
	maxDifferences = 200             // of a sample
	maxConfirmed   = 10_000          // fields that are known to differ
)

// Change is what a rehearsal compares.
type Change struct {
	Before, After *odb.Snapshot
	// Sources are the proposed packages. Each replaces the package with its name, with all services that it
	// declares, whether or not After defines them. The other services run the code that After names.
	Sources      []deploy.Source
	WithoutReads bool
}

// Replay passes the calls of one sample to run, in order, as the channel of the current or the proposed
// version builds them for services. invalid is the reason why the channel rejects the input, or a part of it.
// It can be called several times for each version, and must build new calls each time.
type Replay func(proposed bool, services *service.Registry, run func(ctx context.Context, c *service.Call, invalid error)) error

// Arrival is what the calls of a sample do not show.
type Arrival struct {
	Time        time.Time
	XMLResponse bool // the order of the response's members matters
}

// replayed is a sample that is being compared.
type replayed struct {
	Arrival
	replay Replay
}

// Rehearsal runs samples through both versions of a change, without effects. It compares one sample
// at a time, so concurrent calls wait.
type Rehearsal struct {
	now time.Time // what the code of both versions reads as the time

	mu                sync.Mutex
	current, proposed *version
	responses         *responses
	confirmed         map[confirmation]bool
}

// confirmation is a field of a service that has also differed in new VMs.
type confirmation struct {
	service string
	differenceKey
}

// Rehearse compiles the proposed packages. One that does not compile is an [*engine.BuildError]. The
// code can return its input, so p must grant access to content. The caller must close the rehearsal.
func (r *Runner) Rehearse(ctx context.Context, change Change, p content.Permission) (*Rehearsal, error) {
	if err := p.Require("rehearse change"); err != nil {
		return nil, err
	}
	h := &Rehearsal{now: time.Now(), responses: r.newResponses(change), confirmed: map[confirmation]bool{}}
	var err error
	if h.proposed, err = r.newVersion(ctx, change.After, change.Sources, h.responses); err != nil {
		return nil, err
	}
	h.proposed.proposed = true
	if h.current, err = r.newVersion(ctx, change.Before, nil, h.responses); err != nil {
		h.proposed.services.Close()
		return nil, err
	}
	return h, nil
}

// Close releases the code and the retained responses.
func (h *Rehearsal) Close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.current.services.Close()
	h.proposed.services.Close()
	h.responses.discard()
}

// Reads returns the sorted names of the connections to which a read was sent.
func (h *Rehearsal) Reads() []string {
	h.responses.mu.Lock()
	defer h.responses.mu.Unlock()
	return slices.Sorted(maps.Keys(h.responses.connections))
}

// Compare runs one sample through both versions. If ctx ends first, the reason is time_limit or canceled.
func (h *Rehearsal) Compare(ctx context.Context, arrival Arrival, replay Replay) Result {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.responses.startSample()
	limited, cancel := context.WithTimeout(ctx, maxSampleTime)
	defer cancel()
	result := h.compare(limited, replayed{arrival, replay})
	switch err := limited.Err(); {
	case errors.Is(err, context.DeadlineExceeded):
		return Result{Reason: rehearsalapi.ReasonTimeLimit}
	case err != nil:
		return Result{Reason: rehearsalapi.ReasonCanceled}
	}
	return result
}

// CompareJob compares one run of a job that is due now, with each version's service and payload.
func (h *Rehearsal) CompareJob(ctx context.Context, name string, before, after *odb.JobSpec) Result {
	id := rand.Text()
	return h.Compare(ctx, Arrival{Time: h.now}, func(proposed bool, _ *service.Registry, run func(context.Context, *service.Call, error)) error {
		spec := before
		if proposed {
			spec = after
		}
		run(ctx, &service.Call{
			CID: id, Service: spec.Service, Channel: "scheduler", Input: spec.Payload.Raw(), Deadline: time.Now().Add(spec.Timeout.Std()),
			Job: &service.Job{Name: name, Run: id, Planned: h.now.UTC().Truncate(time.Second), Origin: "schedule", Attempt: 1},
		}, nil)
		return nil
	})
}

// compare uses the VMs of the previous sample, because starting one takes longer than most calls. A difference in
// a field that has not differed before must also appear in new VMs, and must not be a matter of chance.
func (h *Rehearsal) compare(ctx context.Context, s replayed) Result {
	seed := rand.Text()
	before, after := h.runBoth(ctx, s, seed)
	found := compareExecutions(before, after)
	isNew := func(d Difference) bool { return !h.confirmed[confirmation{before.service, keyOf(d)}] }
	if !slices.ContainsFunc(found.list, isNew) || after.timedOut { // repeating a loop would only double its time
		return found.result()
	}
	h.resetVMs()
	before, after = h.runBoth(ctx, s, seed)
	if found = compareExecutions(before, after); len(found.list) == 0 {
		return found.result()
	}
	if !before.values.SameDraws(after.values) { // an additional random value shifts all later ones
		seed = rand.Text()
	}
	h.resetVMs()
	beforeAgain, afterAgain := h.runBoth(ctx, s, seed)
	found.mask(compareExecutions(before, beforeAgain), compareExecutions(after, afterAgain))
	for _, d := range found.list {
		if len(h.confirmed) < maxConfirmed {
			h.confirmed[confirmation{before.service, keyOf(d)}] = true
		}
	}
	return found.result()
}

// runBoth skips the proposed version if there is nothing to compare it with.
func (h *Rehearsal) runBoth(ctx context.Context, s replayed, seed string) (before, after *execution) {
	before = h.current.execute(ctx, s, h.now, seed)
	if before.omission.reason != "" {
		return before, before
	}
	return before, h.proposed.execute(ctx, s, h.now, seed)
}

func (h *Rehearsal) resetVMs() {
	h.current.services.Reset()
	h.proposed.services.Reset()
}
