package ledger

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/odb/backoff"
)

const requestPoll = 50 * time.Millisecond

var (
	// errRunActive means that the run which an attempt may have to continue has not settled yet.
	errRunActive = errors.New("an identical request is still being processed")
	// errRedundant ends a retry that nobody waits for. A further retry may complete the run, and it would then start another.
	errRedundant = errors.New("the sender gave up while an identical request was being processed; that request delivers the records")
)

// claimRun makes an attempt the only one that continues an unanswered run, if there is one. It waits while that is
// not known.
func (l *Ledger) claimRun(ctx context.Context, a *attempt) error {
	for {
		err := l.tryClaim(ctx, a)
		if !errors.Is(err, errRunActive) || l.cfg.ODBDown() || !backoff.Sleep(ctx, requestPoll) {
			return err
		}
		if a.request.isAbandoned() {
			return errRedundant
		}
	}
}

func (l *Ledger) tryClaim(ctx context.Context, a *attempt) error {
	r := a.request
	for key, run := range l.localRuns(r.fingerprint) { // these may have no entry yet
		if key == a.key || r.fromSender && !run.isAnotherOrder(r.arrived) {
			return errRunActive
		}
	}
	if l.cfg.ODBDown() {
		return nil // resume decides whether it can run without the ODB
	}
	entries, err := l.listRequests(ctx, a.integration, r.fingerprint)
	if err != nil && r.fromSender {
		return nil //nolint:nilerr // as above
	} else if err != nil {
		return err
	}
	if err := l.checkEqualRequests(ctx, a, entries); err != nil {
		return err
	}
	open, err := l.openRequests(ctx, a, entries)
	if err != nil {
		return err
	}
	r.others = nil
	for _, entry := range checkedFirst(open) {
		isRecent := l.cfg.Now().Sub(entry.Sent) <= retryWindow
		if r.claimed || entry.Key != a.key && !isRecent {
			r.others = append(r.others, entry)
		} else if err := l.claim(ctx, a, entry); err != nil {
			return err
		}
	}
	r.entry.Unchecked = r.entry.Unchecked && r.claimed
	return nil
}

// checkedFirst orders the entries for a retry. An unchecked one may have been stored after another began to deliver.
func checkedFirst(entries []requestEntry) []requestEntry {
	var checked, unchecked []requestEntry
	for _, entry := range entries {
		if entry.Unchecked {
			unchecked = append(unchecked, entry)
		} else {
			checked = append(checked, entry)
		}
	}
	return append(checked, unchecked...)
}

// openRequests returns those of the entries that concern an attempt, and that no node is processing. A run whose
// sender still waits is another order.
func (l *Ledger) openRequests(ctx context.Context, a *attempt, entries []requestEntry) (open []requestEntry, err error) {
	runs := map[string]activeRuns{"": {}} // by node
	for _, entry := range entries {
		isOwn := entry.Key == a.key
		if !isOwn && !a.request.fromSender {
			continue
		}
		if _, asked := runs[entry.Node]; !asked {
			active, known := l.runsOn(ctx, entry.Node, a.request.fingerprint)
			if !known {
				return nil, errRunActive
			}
			runs[entry.Node] = active
		}
		run, isActive := runs[entry.Node][entry.Key]
		if run.isAnotherOrder(a.request.arrived) && !isOwn {
			continue
		}
		if isActive {
			return nil, errRunActive
		}
		switch exists, unchanged, err := l.rereadRequest(ctx, a, entry); { // it may just have succeeded
		case err != nil:
			return nil, err
		case unchanged:
			open = append(open, entry)
		case exists:
			return nil, errRunActive
		}
	}
	return open, nil
}

// claim stores an attempt as the one that processes the run of an entry.
func (l *Ledger) claim(ctx context.Context, a *attempt, entry requestEntry) error {
	r := a.request
	next := entry
	next.Node, next.Call = l.cfg.Node, r.entry.Call
	if r.fromSender {
		next.Sent, next.Unchecked = r.entry.Sent, false
	}
	var deactivate func()
	replaced, err := l.replaceRequest(ctx, a, entry, func() requestEntry {
		deactivate = l.activate(r.fingerprint, &activeRequest{next.Key, r.senderWaits, r.arrived}) // before another node can ask
		return next
	})
	switch {
	case !replaced && err == nil:
		return errRunActive
	case replaced && err != nil:
		deactivate()
	case replaced:
		r.entry, r.claimed, r.deactivate = next, true, deactivate
	}
	return err
}
