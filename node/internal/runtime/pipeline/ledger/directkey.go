package ledger

import (
	"cmp"
	"context"
	"crypto/sha256"
)

// setDirectKey identifies the run of a call that is not a whole message or job run: a request, a batch or
// a nested call.
func (l *Ledger) setDirectKey(a *attempt, input []byte) {
	sum, root := sha256.Sum256(input), a.call.Root()
	key := func(origin ...string) string {
		return digest(append(append([]string{a.integration}, origin...), string(sum[:]))...)
	}
	// Several messages can have one correlation ID, but earlier releases know no other key.
	former := key(cmp.Or(root.RepeatID, root.CID))
	repeated := root.RepeatID != "" || root.Identity.Repeatable
	switch m := root.Message; {
	case m != nil:
		a.key = key(cmp.Or(root.Identity.Channel, a.channelID), m.ID)
		repeated = true // a source need not mark its redeliveries
	case root.Job != nil:
		a.key = key(root.Job.Run)
	case root.Identity.Channel != "":
		a.key = key(root.Identity.Channel, root.RequestID())
	default:
		a.key = key(root.RequestID())
	}
	if repeated && a.key != former {
		a.formerKey = former
	}
}

// findFormerHeader continues an unfinished run that an earlier release has stored under a.formerKey.
func (l *Ledger) findFormerHeader(ctx context.Context, a *attempt) (header, error) {
	var h header
	found, err := l.read(ctx, progressCursor(a.integration), headerID(a.formerKey), &h)
	if err != nil || !found || h.Done {
		return header{}, err
	}
	a.key, a.stored = a.formerKey, true
	return h, nil
}
