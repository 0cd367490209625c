package workflow

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/textlimit"
)

var (
	stepsRepeat    = message.Template{Code: "rerun_steps", Text: "these steps have no undo, and happen a second time: {names}"}
	childrenRepeat = message.Template{Code: "rerun_children", Text: "these children start again, and repeat whatever was not undone: {names}"}
	signalsVoid    = message.Template{Code: "rerun_signals", Text: "earlier signals do not count, and must be sent again with new IDs: {names}"}
	onceSkips      = message.Template{
		Code: "rerun_once_skips",
		Text: "ctx.once skips its operation for these keys, which still have results, even if the step was undone: {names}",
	}
	onceUnknown = message.Template{Code: "rerun_once_unknown", Text: "not all ctx.once keys of its steps are known, and ctx.once skips those that still have results"}
)

// maxPastEvents is the length of a history beyond which a run cannot be rerun.
const maxPastEvents = 10_000

// rerunnable reports whether the run's state allows a rerun.
func (r *run) rerunnable() bool {
	ended := r.State == odb.WorkflowFailed || r.State == odb.WorkflowCancelled
	return ended && !r.Damaged && !r.Early && !r.belongsToParent() && r.NoRerun == ""
}

// rerun starts a finished run again on the deployed version, and returns warnings about the earlier attempt.
func (m *Runner) rerun(ctx context.Context, r *run, a action, hash string) (warnings message.List, err error) {
	if len(r.events) > maxPastEvents {
		return nil, fmt.Errorf("its history has more than %d events; start a run with another ID", maxPastEvents)
	}
	if err := a.checkSettled(r); err != nil {
		return nil, err
	}
	warnings, err = m.rerunWarnings(ctx, r)
	if err != nil {
		return nil, odb.Errorf(odb.Unavailable, "rerun", r.ID, "%w", err)
	}
	restored, err := m.RestoredAt(ctx)
	if err != nil {
		return nil, odb.Errorf(odb.Unavailable, "rerun", r.ID, "%w", err)
	}
	if r.Confirm || r.endedAt().Before(restored) { // a restore pauses only open runs
		r.Confirm = true
		warnings.Add(restoredRerun.New())
	}
	r.startAgain(hash, a.account)
	_, obstacle, err := m.replay(ctx, r, hash)
	if err != nil {
		return nil, odb.Errorf(odb.Unavailable, "rerun", r.ID, "%w", err)
	}
	if obstacle != nil {
		return nil, fmt.Errorf("the deployed version cannot start with the run's input: %s", obstacle.Problem)
	}
	return warnings, nil
}

// checkSettled returns an error if an operation inside one of the run's steps has an unknown outcome. Its
// record belongs to the step's message ID, so it would not stop the rerun's step.
func (a action) checkSettled(r *run) error {
	unknown, err := a.unknownOutcomes()
	if err != nil {
		return odb.Errorf(odb.Unavailable, "read unknown outcomes", r.ID, "%w", err)
	}
	key := unknown[r.Workflow+"/"+r.ID]
	hasChildren := false
	for _, e := range r.events {
		if e.Kind == kindStep || e.Kind == kindUndo {
			key = cmp.Or(key, unknown[e.CID])
		}
		hasChildren = hasChildren || e.Kind == kindChild
	}
	if key == "" && hasChildren {
		key = r.unknownInDescendants(unknown)
	}
	if key != "" {
		return fmt.Errorf("the outcome of %s in one of its steps is unknown; settle or release it first (signalbox once list --lost)", key)
	}
	return nil
}

// unknownInDescendants returns the key of an unknown outcome in a child at any depth, or "". The ID of each
// descendant starts like that of a direct child.
func (r *run) unknownInDescendants(unknown map[string]string) string {
	own := textlimit.Prefix(r.ID, childIDPrefix)
	for call, key := range unknown {
		_, id, _ := strings.Cut(call, "/")
		isAncestor := func(e *event) bool {
			return e.Kind == kindChild && strings.HasPrefix(id, textlimit.Prefix(e.Run, childIDPrefix))
		}
		if strings.HasPrefix(id, own) && slices.ContainsFunc(r.events, isAncestor) {
			return key
		}
	}
	return ""
}

// startAgain empties the history that the function sees. The earlier events remain for operators, and their
// signals' IDs are still recognized as duplicates.
func (r *run) startAgain(hash, account string) {
	values := 0
	for _, e := range slices.Backward(r.events[1:]) {
		e.Index = 0
		values += len(e.Input) + len(e.Result)
		if values > maxHistory {
			e.Input, e.Result = nil, nil
		}
	}
	r.Past, r.saved = len(r.events), 0 // rewrites the history
	r.Restarts++                       // changes the message IDs of the steps
	r.Requests, r.Signals, r.Group = 0, 0, 0
	r.Bytes = len(r.input())
	r.Undos, r.Questions = nil, nil
	r.Ending, r.Error = "", nil
	r.Closed, r.Declined = false, false
	r.State, r.Hash = odb.WorkflowRunning, hash
	r.note(workflowapi.WorkflowEvent{Kind: workflowapi.Rerun, Name: hash, By: account})
}

// rerunWarnings names what a rerun repeats, skips or lacks.
func (m *Runner) rerunWarnings(ctx context.Context, r *run) (message.List, error) {
	var permanent, children, signals []string
	for _, e := range r.events[r.Past:] {
		switch {
		case e.Kind == kindStep && e.Error == nil && e.Undo == "":
			permanent = append(permanent, e.Name)
		case e.Kind == kindChild:
			children = append(children, e.Name)
		case e.Kind == kindSignal:
			signals = append(signals, e.Name)
		}
	}
	var warnings message.List
	if len(permanent) > 0 {
		warnings.Add(listing(stepsRepeat, permanent))
	}
	if len(children) > 0 {
		warnings.Add(listing(childrenRepeat, children))
	}
	if len(signals) > 0 {
		warnings.Add(listing(signalsVoid, signals))
	}
	once, err := m.onceWarnings(ctx, r)
	return append(once, warnings...), err
}

func (m *Runner) onceWarnings(ctx context.Context, r *run) (warnings message.List, err error) {
	if m.cfg.Outcomes == nil {
		return nil, nil
	}
	var stored []string
	for _, key := range r.OnceKeys {
		found, err := m.cfg.Outcomes.HasResult(ctx, key)
		if err != nil {
			return nil, err
		}
		if found {
			stored = append(stored, key)
		}
	}
	if len(stored) > 0 {
		warnings.Add(listing(onceSkips, stored).Extended(" (signalbox once release KEY --force removes one)"))
	}
	if !r.OnceTracked {
		warnings.Add(onceUnknown.New().Extended(" (signalbox once list)"))
	}
	return warnings, nil
}

// enumerate lists the first distinct names.
func enumerate(names []string) string {
	return message.Enumerate(distinct(names), maxNames)
}

// listing fills the parameter names of a sentence with distinct, sorted names.
func listing(sentence message.Template, names []string) *message.Notice {
	return sentence.Listing("names", distinct(names), maxNames)
}

// maxNames limits the names in a sentence.
const maxNames = 10

func distinct(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
