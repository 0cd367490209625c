package workflow

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

func (m *Runner) migrate(ctx context.Context, r *run, hash, account string) (err error) {
	var obstacle *parking
	if r.Ending == "" { // otherwise the function never runs again
		r.withdrawSteps()
		obstacle, err = m.checkVersion(ctx, r, hash)
	}
	if obstacle == nil && err == nil {
		obstacle, err = m.adoptUndos(ctx, r, hash)
	}
	if err != nil {
		return odb.Errorf(odb.Unavailable, "migrate run", r.ID, "%w", err)
	}
	if obstacle != nil {
		return fmt.Errorf("the run cannot move: %s", obstacle.Problem)
	}
	r.Hash, r.Parked = hash, nil
	r.note(api.WorkflowEvent{Kind: api.RunMigrate, Name: hash, By: account})
	return nil
}

// adoptUndos replaces the undo service of each step with the one that another version declares, if any.
// The SDKs report the options only of the next request, so each step needs a replay.
func (m *Runner) adoptUndos(ctx context.Context, r *run, hash string) (*parking, error) {
	all := slices.Concat(r.requests())
	r.Undos = nil
	for i, e := range all {
		if e.Kind != kindStep {
			continue
		}
		q, obstacle, err := m.replayAfter(ctx, r, hash, all[:i])
		if obstacle != nil || err != nil {
			return obstacle, err
		}
		if now := q.describe()[0]; now.Kind != kindStep || now.Name != e.Name {
			return mismatch(e, now), nil
		}
		if undo := q.Steps[0].Undo; undo != "" && undo != e.Undo {
			e.Undo, r.saved = undo, 0 // rewrites the history
		}
		r.needUndo(e.Undo)
	}
	for _, s := range r.Steps {
		if s.Kind == kindUndo {
			s.Service = r.events[s.Ref].Undo
		}
	}
	return nil, nil
}

// checkVersion returns why the run cannot continue on another version, or nil.
func (m *Runner) checkVersion(ctx context.Context, r *run, hash string) (*parking, error) {
	q, obstacle, err := m.replay(ctx, r, hash)
	_, open := r.requests()
	if obstacle != nil || err != nil || len(open) == 0 {
		return obstacle, err
	}
	requested := q.describe()
	for i, e := range open[:min(len(open), len(requested))] {
		if now := requested[i]; now.Kind != e.Kind || now.Name != e.Name || now.Service != e.Service || !equalJSON(now.Input, e.Input) {
			return mismatch(e, now), nil
		}
	}
	if len(open) != len(requested) {
		return parkingFor(fmt.Errorf("%d steps have started together, but the function now requests %d", len(open), len(requested))), nil
	}
	return nil, nil
}

// withdrawSteps removes the latest request if none of its steps can have had an effect, so that corrected
// code can request others.
func (r *run) withdrawSteps() {
	harmless := slices.DeleteFunc(r.with(stepReady, stepRetrying, stepFailed), func(s *step) bool { return s.Doubt })
	if _, open := r.requests(); len(open) > 0 && len(open) == len(harmless) && r.State != odb.WorkflowPaused {
		r.Steps, r.Requests = nil, r.Group-1
		r.disarm()
	}
}

func equalJSON(a, b []byte) bool {
	parse := func(text []byte) (value any) {
		d := json.NewDecoder(bytes.NewReader(text))
		d.UseNumber()
		if d.Decode(&value) != nil {
			return text
		}
		return value
	}
	return bytes.Equal(a, b) || reflect.DeepEqual(parse(a), parse(b))
}
