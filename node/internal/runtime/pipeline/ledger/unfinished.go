package ledger

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
)

const maxUnfinished = 20

var errEnough = errors.New("the list is full")

// Unfinished returns up to 20 runs whose deliveries would be repeated without their progress: those that are
// running, and those that have delivered something and can still be retried or resent. After an error, the list
// is incomplete.
func (l *Ledger) Unfinished(ctx context.Context, integration string) (runs []integrationapi.UnfinishedRun, _ error) {
	activities, err := l.Activities(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	states, listed := map[string]string{}, map[string]bool{}
	for _, r := range activities[integration].Runs {
		// A crash can precede the first checkpoint of a file.
		states[r.ID] = r.State
		if r.State == integrationapi.RunRunning || r.State == integrationapi.RunInterrupted && r.File != "" {
			runs, listed[r.ID] = append(runs, integrationapi.UnfinishedRun{State: r.State, File: r.File, CID: r.CID, Written: r.Counts.Written}), true
		}
	}
	err = l.eachHeaderPage(ctx, progressCursor(integration), func(page map[string]*header) error {
		for _, h := range page {
			if len(runs) >= maxUnfinished {
				return errEnough
			}
			hasDelivered := h.Reached > 0 || h.Counts.Written > 0
			if h.Done || !hasDelivered || listed[h.ID] || states[h.ID] == integrationapi.RunDone {
				continue
			}
			if state := cmp.Or(states[h.ID], integrationapi.RunFailed); l.mayRepeat(ctx, h, state) {
				runs = append(runs, integrationapi.UnfinishedRun{State: state, File: h.File, CID: h.CID, Written: h.Counts.Written})
			}
		}
		return ctx.Err()
	})
	if errors.Is(err, errEnough) {
		err = nil
	}
	slices.SortFunc(runs, func(a, b integrationapi.UnfinishedRun) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.CID, b.CID))
	})
	return runs[:min(len(runs), maxUnfinished)], err
}

// mayRepeat reports whether the input of a run could reach a new integration. A dead letter cannot, because it
// belongs to its channel.
func (l *Ledger) mayRepeat(ctx context.Context, h *header, state string) bool {
	if h.CID != "" {
		found, err := l.cfg.Messages().List(ctx, messageapi.MessageQuery{CID: h.CID, Service: h.Service}, content.Permission{})
		if err != nil {
			return true
		}
		if len(found.Items) > 0 {
			return slices.ContainsFunc(found.Items, func(m messageapi.Message) bool {
				return m.DeadLetter == "" && (m.State == messageapi.MessageFailed || m.State == messageapi.MessageRetrying)
			})
		}
	}
	return h.File != "" || state == integrationapi.RunInterrupted
}
