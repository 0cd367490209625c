package ledger

import (
	"context"

	"signalbox.internal/node/internal/runtime/mails"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/trace"
)

// mailRun describes an attempt for the records of its mails. The caller holds a.mu.
func (l *Ledger) mailRun(a *attempt) outcomes.Run {
	run := outcomes.Run{ID: a.ID, Started: a.Started, Resumed: a.stored}
	if a.claim != nil {
		run.Record = outcomes.RejectedRecord{CID: a.claim.CID, Service: a.claim.Service}
	}
	run.Prepare = func(ctx context.Context) {
		a.mu.Lock()
		defer a.mu.Unlock()
		if !a.stored {
			_ = l.save(ctx, a.progress) // a first attempt can send without the ODB
		}
	}
	return run
}

// linkMails makes the new rejections wait for their incomplete mails, and returns their correlation IDs by ID.
func (a *attempt) linkMails(ctx context.Context, rejected []store.Rejection) (map[string]string, error) {
	cids := map[string]string{}
	for _, r := range rejected {
		if r.Mail == "" || a.claim != nil && r.ID == a.claim.Record.ID {
			continue
		}
		cids[r.ID] = trace.NewCID()
		if err := mails.Of(a.call).AddRejected(ctx, r.Mail, outcomes.RejectedRecord{CID: cids[r.ID], Service: a.origin.Service}); err != nil {
			return nil, err
		}
	}
	return cids, nil
}
