package workflow

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// requests returns the function's requests in its order: those that it may see, and the latest group if
// part of that is pending.
func (r *run) requests() (answered, open []*event) {
	all := slices.DeleteFunc(slices.Clone(r.events), func(e *event) bool { return e.Index == 0 })
	complete := len(all)
	for _, s := range r.Steps {
		if s.Kind == kindStep {
			all = append(all, &s.event)
		}
	}
	if r.Wait != nil {
		all = append(all, r.Wait)
	}
	slices.SortFunc(all, func(a, b *event) int { return cmp.Compare(a.Index, b.Index) })
	if complete == len(all) && r.OpenChildren == 0 {
		return all, nil
	}
	return all[:r.Group-1], all[r.Group-1:]
}

// replayEntry returns an answered request as the SDKs read it.
func (r *run) replayEntry(e *event) []byte {
	if e.entry == nil {
		ended := cmp.Or(e.end, e)
		var value any = orNull(ended.Result)
		if e.Ref > 0 {
			signal := map[string]any{"name": e.Signal, "data": orNull(r.events[e.Ref].Input), "by": nil}
			value = signal
			if e.By != "" {
				signal["by"] = e.By
			}
		}
		e.entry = encode([]any{e.Kind, e.Name, e.Service, string(e.Input), value, ended.Error})
	}
	return e.entry
}

func (r *run) history(answered []*event) json.RawMessage {
	entries := make([][]byte, len(answered))
	for i, e := range answered {
		entries[i] = r.replayEntry(e)
	}
	return slices.Concat([]byte("["), bytes.Join(entries, []byte(",")), []byte("]"))
}

// replay runs one version of the function against the run's history. An error is temporary; a
// permanent failure is returned as a reason to park.
func (m *Runner) replay(ctx context.Context, r *run, hash string) (request, *parking, error) {
	answered, _ := r.requests()
	return m.replayAfter(ctx, r, hash, answered)
}

func (m *Runner) replayAfter(ctx context.Context, r *run, hash string, answered []*event) (request, *parking, error) {
	var q request
	if err := r.checkCapacity(0, 0); err != nil {
		return q, parkingFor(err), nil
	}
	history := fmt.Appendf(nil, `{"id":%s,"history":%s}`, encode(r.ID), []byte(r.history(answered)))
	out, err := m.code.call(ctx, r, hash, history)
	if err != nil && ctx.Err() == nil { // a killed worker or a suspended host must not park the run
		out, err = m.code.call(ctx, r, hash, history)
	}
	if err == nil {
		err = json.Unmarshal(out, &q)
	}
	switch {
	case err != nil && (ctx.Err() != nil || odb.KindOf(err) == odb.Unavailable):
		return q, nil, err
	case err != nil:
		return q, parkingFor(err), nil
	case q.Used < len(answered):
		return q, mismatch(answered[max(q.Used, 0)], q.describe()[0]), nil
	}
	return q, nil, nil
}

func parkingFor(err error) *parking {
	p := &parking{Reason: workflowapi.ParkedCodeFailed, Problem: textlimit.Bytes(err.Error(), maxText)}
	if _, ok := errors.AsType[sizeError](err); ok {
		p.Reason = workflowapi.ParkedTooLarge
	}
	return p
}

func mismatch(recorded *event, requested workflowapi.WorkflowEvent) *parking {
	was, now := title(recorded.WorkflowEvent), title(requested)
	if was == now {
		now = "it with another input"
	}
	if checkValue("", requested.Input) != nil || checkValue("", requested.Result) != nil {
		requested.Input, requested.Result = nil, nil
	}
	requested.Name, requested.Service = textlimit.Bytes(requested.Name, maxText), textlimit.Bytes(requested.Service, maxText)
	return &parking{
		Reason: workflowapi.ParkedNotDeterministic, Recorded: &recorded.WorkflowEvent, Requested: &requested,
		Problem: fmt.Sprintf("request %d was %s, but the function now requests %s", recorded.Index, was, now),
	}
}
