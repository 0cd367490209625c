package workflow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// A run's key depends on its workflow's name, and the ODB changes each run separately. A move therefore takes
// three writes: it halts the run, creates its successor, and ends the run. At most one of the two can advance,
// and repeating the action completes an interrupted move.

const (
	kindMove = "move"
	// reasonMoving parks a run until its successor exists.
	reasonMoving = "moving"
	// reasonMoved marks a canceled run that continues under another name.
	reasonMoved = "moved"
)

// nameRecorder stores each former name of a workflow once per request.
type nameRecorder struct {
	mu     sync.Mutex
	stored []string
}

// beginMove migrates a run to the deployed version of the workflow a.To, and halts it.
func (m *Runner) beginMove(ctx context.Context, r *run, a action) (c optionChanges, err error) {
	hash := m.deployed(a.To)
	if err := r.checkMovable(); err != nil {
		return c, err
	}
	r.FirstKey, r.MoveID = r.keySeed(), cmp.Or(r.MoveID, odb.NewID())
	r.Moves++
	if _, err := m.occupant(ctx, r, a.To); err != nil {
		return c, err
	}
	if !r.State.Finished() {
		own := r.Workflow
		r.Workflow = a.To // selects the function that is replayed
		c, err = m.adoptVersion(ctx, r, hash)
		r.Workflow = own
		if err != nil {
			return c, err
		}
		r.park(reasonMoving, "its move to "+a.To+" is not complete")
	}
	r.MovingTo, r.MovingHash = a.To, hash
	r.note(workflowapi.WorkflowEvent{Kind: kindMove, Name: a.To, Service: r.Workflow, By: a.account})
	if a.DryRun {
		return c, nil
	}
	return c, m.addFormerName(ctx, a, r.Workflow)
}

// checkMovable rejects a run with an attempt that may have had an effect, because the records of its device
// writes and of ctx.once are bound to the workflow's name.
func (r *run) checkMovable() error {
	switch {
	case r.Damaged:
		return errors.New("the run cannot move, because its history is damaged")
	case r.Early:
		return errors.New("the run cannot move, because it has not started")
	case r.Outcome != "":
		return errors.New("the run cannot move while it reports to its parent; try again")
	}
	for _, s := range r.Steps {
		switch {
		case s.Status == stepRunning && r.State != odb.WorkflowPaused:
			return fmt.Errorf("the run cannot move while %s is running; try again", title(s.WorkflowEvent))
		case s.Status == stepRunning, s.Status == stepUnknown, s.Doubt:
			return fmt.Errorf("the run cannot move until %s has an outcome", title(s.WorkflowEvent))
		}
	}
	return nil
}

// takenError reports that an unrelated run has the ID that a successor needs.
type takenError string

func (e takenError) Error() string {
	return "the run cannot move, because " + string(e) + " has another run with its ID; compare the two, and cancel or close one"
}

// occupant returns the run that has r's ID in another workflow, or nil. It is r's successor, an earlier stage of r,
// or the signals that were sent to the new name.
func (m *Runner) occupant(ctx context.Context, r *run, workflow string) (*run, error) {
	other, err := m.load(ctx, digest(workflow, r.ID))
	switch {
	case odb.KindOf(err) == odb.NotFound:
		return nil, nil
	case err != nil:
		return nil, odb.Errorf(odb.Unavailable, "read run", r.ID, "%w", err)
	case other.MoveID != r.MoveID && !other.Early:
		return nil, takenError(workflow)
	}
	return other, nil
}

func (m *Runner) addFormerName(ctx context.Context, a action, former string) error {
	a.names.mu.Lock()
	defer a.names.mu.Unlock()
	if m.cfg.Marks == nil || slices.Contains(a.names.stored, former) {
		return nil
	}
	if err := m.linkNames(ctx, former, a.To); err != nil {
		return odb.Errorf(odb.Unavailable, "store former name", a.To, "%w", err)
	}
	a.names.stored = append(a.names.stored, former)
	return nil
}

// completeMove creates the successor of a halted run, and then ends the run. If an unrelated run has taken the ID
// meanwhile, the run continues instead. It returns the successor's state.
func (m *Runner) completeMove(ctx context.Context, halted *run) (odb.WorkflowState, error) {
	state, err := m.createSuccessor(ctx, halted.Key, halted.Moves)
	_, taken := errors.AsType[takenError](err)
	if err != nil && !taken {
		return halted.State, fmt.Errorf("the move is not complete; repeat it: %w", err)
	}
	r, endErr := m.updateStored(ctx, halted.Workflow, halted.ID, func(r *run) error {
		if r.MovingTo != "" && r.Moves == halted.Moves {
			r.endMove(!taken)
		}
		return nil
	})
	if taken && endErr == nil {
		state = r.State
	}
	return state, cmp.Or(endErr, err)
}

func (m *Runner) createSuccessor(ctx context.Context, key string, move int) (odb.WorkflowState, error) {
	for {
		r, err := m.load(ctx, key)
		if err != nil {
			return "", err
		}
		if r.MovingTo == "" || r.Moves != move {
			return "", errors.New("another operator has completed it")
		}
		other, err := m.occupant(ctx, r, r.MovingTo)
		if err != nil {
			return "", err
		}
		if other != nil && other.MoveID == r.MoveID && other.Moves >= r.Moves {
			return other.State, nil
		}
		r.becomeSuccessor(other)
		if other != nil && other.Early {
			m.adoptEarlySignals(ctx, r, other)
		}
		if err := m.save(ctx, r, true); !errors.Is(err, errConflict) {
			return r.State, err
		}
	}
}

// becomeSuccessor turns a halted run into the one that continues it. replaced is its occupant, and can be nil.
func (r *run) becomeSuccessor(replaced *run) {
	r.Workflow, r.Key = r.MovingTo, digest(r.MovingTo, r.ID)
	r.Hash = r.MovingHash
	r.Version, r.saved = 0, 0
	if replaced != nil {
		r.Version = replaced.Version
	}
	r.endMove(false)
	r.summarize()
	r.savedState = r.State // the message log already has its start or end
}

// endMove lets a halted run continue or, if it has a successor, ends it.
func (r *run) endMove(hasSuccessor bool) {
	if hasSuccessor {
		r.MovedTo = r.MovingTo
		r.State, r.Ending, r.Error = odb.WorkflowCancelled, "", nil
		r.Steps, r.Wait = nil, nil
		r.patterns = patterns{} // the successor has its parent and children
		for _, e := range r.openChildren() {
			e.Index, r.saved = 0, 0 // rewrites the history
		}
		r.disarm()
	}
	r.MovingTo, r.MovingHash = "", ""
	r.Parked, r.dirty = nil, true
	r.rearm()
}
