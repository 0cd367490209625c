package placementadmin

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

// acceptTimeout limits the wait for the node to run the configuration of an accepted ODB.
const acceptTimeout = 15 * time.Second

func (h Handlers) check(c *endpoint.Call, _ wire.None) (odb.CheckReport, error) {
	report, err := h.ODB.CheckODB(c.Context())
	if err != nil {
		return odb.CheckReport{}, err
	}
	if report.Worst() != odb.FindingFault {
		h.Messages.Check(c.Context(), &report)
	}
	h.Replicas.CheckReplicas(c.Context(), &report)
	return report, nil
}

// copyODB streams one line per step, starting with the first copied row. An earlier failure is an
// ordinary error response.
func (h Handlers) copyODB(c *endpoint.Call, in wire.Body[placementapi.CopyODB]) (wire.Raw, error) {
	lines := json.NewEncoder(c.Writer)
	lines.SetEscapeHTML(false)
	rc := http.NewResponseController(c.Writer)
	say := func(step placementapi.CopyStep) {
		if c.BeginStream() {
			c.Writer.WriteHeader(http.StatusOK)
		}
		_ = lines.Encode(step) // a client that disconnects cancels the context
		_ = rc.Flush()
	}
	done, err := h.ODB.CopyODB(c.Context(), in.Body.To, c.Caller.Account, func(step placementapi.CopyStep) {
		if step.Phase != "freeze" {
			say(step)
		}
	})
	if err != nil {
		if c.Streaming {
			p := c.Server.Problem(err)
			p.CID = c.CID()
			say(placementapi.CopyStep{Problem: p})
		}
		return wire.Raw{}, err
	}
	c.Audit("ODB copied", "to", done.To, "of_revision", done.Revision, "rows", done.Rows, "frozen_ms", done.FrozenMS)
	say(placementapi.CopyStep{Done: &done})
	return wire.Raw{}, nil
}

func (h Handlers) accept(c *endpoint.Call, _ wire.None) (placementapi.AcceptedODB, error) {
	was := c.Env.Running().Revision()
	ctx, cancel := context.WithTimeout(c.Context(), acceptTimeout)
	defer cancel()
	revision, lost, err := h.Accept(ctx)
	if err != nil {
		return placementapi.AcceptedODB{}, err
	}
	c.Audit("ODB accepted", "revision", revision, "was", was, "lost_accounts", lost)
	return placementapi.AcceptedODB{Revision: revision, Was: was, LostAccounts: lost}, nil
}
