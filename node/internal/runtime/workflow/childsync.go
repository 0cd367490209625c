package workflow

import (
	"context"
	"errors"
	"fmt"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// syncConcurrency is how many children are changed at a time, so that they share transactions.
const syncConcurrency = 64

// missingChildError says that the workflow of a child run cannot start.
type missingChildError string

func (e missingChildError) Error() string { return string(e) }

// childVersion returns the deployed version of a child's workflow.
func (m *Runner) childVersion(name, workflow string) (string, error) {
	switch info, _ := m.cfg.Services.Get(workflow); {
	case info.Workflow == nil:
		return "", missingChildError(fmt.Sprintf("child %.200q cannot start, because no workflow %.200s is deployed; deploy it", name, workflow))
	case info.Settings.Disabled:
		return "", missingChildError(fmt.Sprintf("child %.200q cannot start, because the workflow %s is disabled; enable it", name, workflow))
	default:
		return info.Hash, nil
	}
}

// checkChildren returns why a request's children cannot start, or nil. Nothing is recorded yet, so corrected
// code can request others.
func (m *Runner) checkChildren(q request) (obstacle *parking) {
	for _, s := range q.Steps {
		if !s.Child || obstacle != nil {
			continue
		}
		if _, err := m.childVersion(s.Name, s.Service); err != nil {
			return &parking{Reason: workflowapi.ParkedStepFailed, Problem: err.Error()}
		}
		m.cfg.Services.Validator(s.Service).Validate(orNull([]byte(s.Input)), func(v service.Violation) {
			problem := fmt.Sprintf("the input of child %.200q does not match the schema of %s", s.Name, s.Service)
			if len(v.Path) > 0 {
				problem += fmt.Sprintf(" at %q", v.Pointer())
			}
			if v.Names { // any other message can quote a value
				problem += ": " + v.Message
			}
			obstacle = &parking{Reason: workflowapi.ParkedCodeFailed, Problem: textlimit.Bytes(problem, maxText)}
		})
	}
	return obstacle
}

// contactRelatives starts or stops the run's children, or gives its outcome to its parent. Each of these is
// idempotent, and the next turn stores that it is complete.
func (x *execution) contactRelatives(ctx context.Context, r *run) error {
	if r.Sync == "" {
		return x.releaseOutcome(ctx, r)
	}
	err := x.syncChildren(ctx, r)
	if missing, ok := errors.AsType[missingChildError](err); ok {
		r.park(workflowapi.ParkedStepFailed, missing.Error())
		return nil
	}
	if err != nil {
		return odb.Errorf(odb.Unavailable, "contact the children of run", r.ID, "%w", err)
	}
	if !r.dirty { // otherwise a conflict could discard the collected outcomes
		x.synced = r.Sync
	}
	return nil
}

// syncChildren starts or stops each open child. It also collects those that have finished without a report,
// which only damage or a restore can cause.
func (m *Runner) syncChildren(ctx context.Context, r *run) error {
	sync := m.stopChild
	if r.Ending == "" {
		sync = m.startChild
		if err := m.admitStart(ctx, r.Bytes+r.OpenChildren*rowBytes); err != nil {
			return err
		}
	}
	open := r.openChildren()
	found := make([]*run, len(open))
	var g errgroup.Group
	g.SetLimit(syncConcurrency)
	for i, e := range open {
		g.Go(func() (err error) {
			found[i], err = sync(ctx, r, e)
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	for _, child := range found {
		if child != nil && child.State.Finished() && child.MovedTo == "" {
			r.endChild(child.childOutcome(child.State))
		}
	}
	return nil
}

// startChild creates a child run, or returns it if it exists.
func (m *Runner) startChild(ctx context.Context, parent *run, e *event) (*run, error) {
	hash, missing := m.childVersion(e.Name, e.Service)
	if missing == nil {
		return m.create(ctx, func() *run { return parent.newChild(e, hash) })
	}
	child, err := m.loadStarted(ctx, digest(e.Service, e.Run))
	if odb.KindOf(err) == odb.NotFound {
		return nil, missing
	}
	return child, err
}

// stopChild ends a child run as its parent is ending. A child that does not exist is created as ended, so that a
// node that has lost its lease cannot start it later.
func (m *Runner) stopChild(ctx context.Context, parent *run, e *event) (*run, error) {
	stop := func(child *run) error {
		if child.Early {
			return notFound(child.Workflow, child.ID)
		}
		child.followParent(parent)
		return nil
	}
	for {
		child, err := m.update(ctx, e.Service, e.Run, stop)
		if odb.KindOf(err) != odb.NotFound {
			return child, err
		}
		existing, err := m.create(ctx, func() *run {
			child := parent.newChild(e, m.deployed(e.Service))
			child.followParent(parent)
			return child
		})
		if existing == nil {
			return nil, err
		}
	}
}
