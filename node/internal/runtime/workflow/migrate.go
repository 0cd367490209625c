package workflow

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

func (m *Runner) migrate(ctx context.Context, r *run, hash, account string) (optionChanges, error) {
	changes, err := m.adoptVersion(ctx, r, hash)
	if err != nil {
		return changes, err
	}
	r.Hash, r.Parked = hash, nil
	r.note(workflowapi.WorkflowEvent{Kind: workflowapi.RunMigrate, Name: hash, By: account})
	return changes, nil
}

// adoptVersion checks that a run can continue on another version, and gives it that version's options.
func (m *Runner) adoptVersion(ctx context.Context, r *run, hash string) (changes optionChanges, err error) {
	var obstacle *parking
	if r.Ending == "" { // otherwise the function never runs again
		r.withdrawSteps()
		obstacle, err = m.checkVersion(ctx, r, hash)
	}
	if obstacle == nil && err == nil {
		obstacle, err = m.adoptOptions(ctx, r, hash, &changes)
	}
	if err != nil {
		return changes, odb.Errorf(odb.Unavailable, "migrate run", r.ID, "%w", err)
	}
	if obstacle != nil {
		return changes, fmt.Errorf("the run cannot move: %s", obstacle.Problem)
	}
	return changes, nil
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
