package outcomeadmin

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/workflow/unknownstep"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// maxStepKey exceeds the length of any workflow step's key.
const maxStepKey = 4096

func (h Handlers) listOnce(c *endpoint.Call, in outcomeapi.ListOnceInput) (api.List[outcomeapi.OnceRecord], error) {
	page, err := unknownstep.List(c.Context(), h.Store, in, h.Workflows, c.Content())
	var read []string
	for _, r := range page.Items {
		hasContent := r.Kind == "write" || r.Kind == "mail" || r.Kind == "hl7" || r.Value != "" // a tool call has its arguments, and a commit its first row
		if hasContent && r.Withheld == "" {
			read = append(read, r.Key)
		}
	}
	c.About("once", read...)
	c.Notes.Looked = len(read) > 0
	return page, err
}

func (h Handlers) settleOnce(c *endpoint.Call, in wire.Body[outcomeapi.OnceDecision]) (outcomeapi.OnceDecided, error) {
	if unknownstep.IsKey(in.Body.Key) {
		return h.decideStep(c, workflowapi.RunSettle, in.Body)
	}
	return h.decideOnce(c, "recorded that it happened", h.Store.Settle, in.Body)
}

func (h Handlers) releaseOnce(c *endpoint.Call, in wire.Body[outcomeapi.OnceDecision]) (outcomeapi.OnceDecided, error) {
	if unknownstep.IsKey(in.Body.Key) {
		return h.decideStep(c, workflowapi.RunRetry, in.Body)
	}
	return h.decideOnce(c, "recorded that it did not happen", h.Store.Release, in.Body)
}

// decideOnce stores a decision and resends its messages. Its audit entry omits the result, which is message content.
func (h Handlers) decideOnce(c *endpoint.Call, what string, decide func(context.Context, outcomeapi.OnceDecision) (outcomes.Decision, error), in outcomeapi.OnceDecision) (outcomeapi.OnceDecided, error) {
	in.Key = textlimit.Runes(in.Key, 2*odb.MaxOnceKey) // for errors; it is still too long to exist
	shown := c.Env.Mask(in.Key)
	c.About("once", shown)
	d, err := decide(c.Context(), in)
	if e, ok := errors.AsType[*odb.Error](err); ok && c.Env.Mask(e.Key) != e.Key {
		return outcomeapi.OnceDecided{}, &odb.Error{Op: e.Op, Key: shown, Kind: e.Kind, Err: e.Err}
	}
	if err != nil {
		return outcomeapi.OnceDecided{}, err
	}
	out := outcomeapi.OnceDecided{Key: shown, Resent: []messageapi.Resent{}}
	if !in.NoResend {
		resent, err := d.Continue(c.Context(), h.Messages, c.Caller.Account, c.Content())
		out.Resent = append(out.Resent, resent...)
		if err != nil {
			out.Warning, out.Notices = c.Env.Mask(err.Error()), outcomes.Notices(err, c.Env.Mask)
		}
	}
	c.Audit(what, "was", d.Record.State, "service", d.Record.Service, "connection", d.Record.Connection, "target", d.Record.Target, "original_cid", d.Record.CID, "resent", countResent(out.Resent))
	return out, nil
}

// countResent says how many of the selected messages were resent. A skipped one has no new correlation ID.
func countResent(selected []messageapi.Resent) string {
	sent := map[string]bool{} // several IDs can name one message
	for _, r := range selected {
		if r.CID != "" {
			sent[r.CID] = true
		}
	}
	return fmt.Sprintf("%d of %d", len(sent), len(selected))
}

// decideStep settles or retries a step from the list of unknown outcomes.
func (h Handlers) decideStep(c *endpoint.Call, action string, in outcomeapi.OnceDecision) (outcomeapi.OnceDecided, error) {
	in.Key = textlimit.Runes(in.Key, maxStepKey)
	c.About("once", c.Env.Mask(in.Key))
	request, err := unknownstep.Action(c.Context(), h.Workflows, action, in)
	if err != nil {
		return outcomeapi.OnceDecided{}, err
	}
	out, err := h.Workflows.ChangeRuns(c, action, request)
	if err != nil {
		return outcomeapi.OnceDecided{}, err
	}
	if o := out[0]; !o.Changed {
		kinds := map[string]odb.ErrorKind{api.CodeNotFound: odb.NotFound, api.CodeInvalid: odb.Invalid, api.CodeUnavailable: odb.Unavailable}
		return outcomeapi.OnceDecided{}, odb.Errorf(cmp.Or(kinds[o.Code], odb.Conflict), "decide", in.Key, "%s", o.Detail)
	}
	return outcomeapi.OnceDecided{Key: in.Key, Resent: []messageapi.Resent{}, Warning: out[0].Detail}, nil
}
