package trial

import (
	"context"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsals"
	"signalbox.internal/odb"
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
// It is called at least once for each version, and must build new calls each time.
type Replay func(proposed bool, services *service.Registry, run func(ctx context.Context, c *service.Call, invalid error)) error

// Rehearsal runs samples through both versions of a change, without effects. It compares one sample
// at a time, so concurrent calls wait.
type Rehearsal struct{}

// Rehearse compiles the proposed packages. One that does not compile is an [*engine.BuildError]. The
// code can return its input, so p must grant access to content. The caller must close the rehearsal.
func (r *Runner) Rehearse(_ context.Context, _ Change, p content.Permission) (*Rehearsal, error) {
	return &Rehearsal{}, p.Require("rehearse change")
}

// Close releases the code and the retained responses.
func (h *Rehearsal) Close() {}

// Compare runs one sample through both versions. If ctx ends first, the reason is time_limit or canceled.
func (h *Rehearsal) Compare(_ context.Context, _ Replay) Result {
	return Result{Outcome: NotRehearsed, Reason: rehearsals.ReasonOperation}
}

// CompareJob compares one run of a job that is due now, with each version's service and payload.
func (h *Rehearsal) CompareJob(_ context.Context, _ string, _, _ *odb.JobSpec) Result {
	return Result{Outcome: NotRehearsed, Reason: rehearsals.ReasonJob}
}
