package workflow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

const (
	// formerNamesTTL is how long a node caches the former names of a workflow.
	formerNamesTTL = time.Second
	// maxMoves is how many successors of a run are followed.
	maxMoves = 10
)

// formerNames has the workflows from which runs were moved to one workflow, with the time of the latest move.
// A run that started later belongs to another workflow with that name.
type formerNames map[string]time.Time

type cachedNames struct {
	names formerNames
	read  time.Time
}

// movedError is returned for a run that has a successor in the workflow that it names.
type movedError string

func (e movedError) Error() string { return "the run was moved to the workflow " + string(e) }

func formerNamesMark(workflow string) smallstate.Mark {
	return smallstate.FormerWorkflows.For(digest(workflow))
}

// laterNamesMark returns the mark with the workflows to which runs were moved from one workflow.
func laterNamesMark(workflow string) smallstate.Mark {
	return smallstate.FormerWorkflows.For(digest(workflow, "later"))
}

// linkNames records that runs move from one workflow to another, which inherits the former names of the first.
func (m *Runner) linkNames(ctx context.Context, from, to string) error {
	now, inherited := m.cfg.Now(), formerNames{}
	if _, err := formerNamesMark(from).Load(ctx, m.cfg.Marks, &inherited); err != nil {
		return err
	}
	inherited[from] = now
	delete(inherited, to)
	for name := range inherited {
		if err := m.addNames(ctx, laterNamesMark(name), formerNames{to: now}); err != nil {
			return err
		}
	}
	defer m.formerNames.Delete(to)
	return m.addNames(ctx, formerNamesMark(to), inherited)
}

func (m *Runner) addNames(ctx context.Context, mark smallstate.Mark, added formerNames) error {
	names := formerNames{}
	if _, err := mark.Load(ctx, m.cfg.Marks, &names); err != nil {
		return err
	}
	for name, at := range added {
		if at.After(names[name]) {
			names[name] = at
		}
	}
	return mark.Save(ctx, m.cfg.Marks, names)
}

// formerNamesOf returns a map that must not be changed.
func (m *Runner) formerNamesOf(ctx context.Context, workflow string) (formerNames, error) {
	if m.cfg.Marks == nil || m.deployed(workflow) == "" {
		return nil, nil
	}
	entry, _ := m.formerNames.Load(workflow)
	if cached, ok := entry.(cachedNames); ok && time.Since(cached.read) < formerNamesTTL {
		return cached.names, nil
	}
	fresh := cachedNames{read: time.Now()}
	if _, err := formerNamesMark(workflow).Load(ctx, m.cfg.Marks, &fresh.names); err != nil {
		return nil, odb.Errorf(odb.Unavailable, "read former names", workflow, "%w", err)
	}
	m.formerNames.Store(workflow, fresh)
	return fresh.names, nil
}

// startedBefore returns the run that the same start has created under a former name of its workflow, or nil.
// id is nil for a default ID, which depends on the name.
func (m *Runner) startedBefore(ctx context.Context, c *service.Call, id *string) (*started, error) {
	names, err := m.formerNamesOf(ctx, c.Service)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		out := &started{Workflow: name, State: stateDeleted}
		if id == nil {
			out.ID, _ = m.defaultID(c, name, string(c.Input))
		} else {
			out.ID = *id
		}
		r, err := m.loadStarted(ctx, digest(c.Service, out.ID))
		if odb.KindOf(err) == odb.NotFound {
			r, err = m.loadStarted(ctx, digest(name, out.ID))
		}
		if odb.KindOf(err) == odb.NotFound {
			if retained, err := outcomes.Of(c).RetainsID(ctx, digest(name, out.ID)); err != nil {
				return nil, odb.Errorf(odb.Unavailable, "read run", out.ID, "%w", err)
			} else if retained {
				return out, nil
			}
			continue
		}
		if err != nil {
			return nil, odb.Errorf(odb.Unavailable, "read run", out.ID, "%w", err)
		}
		if r.Workflow == c.Service || !r.Started.After(names[name]) {
			if err := r.checkOwner(c); err != nil {
				return nil, err
			}
			out.Workflow, out.State, out.InputDiffers = r.Workflow, r.State, r.InputDigest != digest(string(c.Input))
			outcomes.Of(c).UseID(digest(name, out.ID))
			return out, nil
		}
	}
	return nil, nil
}

// formerSignalID returns the default ID under which a run has received a signal while its workflow had another
// name, or else e.Key.
func (m *Runner) formerSignalID(ctx context.Context, c *service.Call, to workflowapi.WorkflowRunRef, e workflowapi.WorkflowEvent) (string, error) {
	names, err := m.formerNamesOf(ctx, to.Workflow)
	if err != nil || len(names) == 0 {
		return e.Key, err
	}
	r, err := m.load(ctx, digest(to.Workflow, to.ID))
	if odb.KindOf(err) == odb.NotFound {
		return e.Key, nil
	} else if err != nil {
		return "", odb.Errorf(odb.Unavailable, "read run", to.ID, "%w", err)
	}
	for name := range names {
		earlier := e
		earlier.Key, _ = m.defaultID(c, name, to.ID, e.Name, string(e.Input))
		if r.hasSignal(earlier) {
			return earlier.Key, nil
		}
	}
	return e.Key, nil
}

// findSuccessor returns a [movedError] if retention has deleted a run whose successor exists, and nil if there is none.
func (m *Runner) findSuccessor(ctx context.Context, workflow, id string) error {
	if m.cfg.Marks == nil {
		return nil
	}
	var names formerNames
	if _, err := laterNamesMark(workflow).Load(ctx, m.cfg.Marks, &names); err != nil {
		return odb.Errorf(odb.Unavailable, "read later names", workflow, "%w", err)
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		r, err := m.load(ctx, digest(name, id))
		if err == nil && r.MoveID != "" && r.MovedTo == "" {
			return movedError(name)
		}
		if err != nil && odb.KindOf(err) != odb.NotFound {
			return odb.Errorf(odb.Unavailable, "read run", id, "%w", err)
		}
	}
	return nil
}

// update is [Runner.updateStored] for a run or, if it was moved to another workflow, its successor.
func (m *Runner) update(ctx context.Context, workflow, id string, change func(*run) error) (*run, error) {
	for range maxMoves {
		r, err := m.updateStored(ctx, workflow, id, func(r *run) error {
			switch {
			case r.MovingTo != "":
				return capacityError("the run is being moved to another workflow")
			case r.MovedTo != "":
				return movedError(r.MovedTo)
			}
			return change(r)
		})
		if r == nil && odb.KindOf(err) == odb.NotFound {
			err = cmp.Or(m.findSuccessor(ctx, workflow, id), err)
		}
		successor, moved := errors.AsType[movedError](err)
		if !moved {
			return r, err
		}
		workflow = string(successor)
	}
	return nil, fmt.Errorf("the run was moved more than %d times; use the current name of its workflow", maxMoves)
}
