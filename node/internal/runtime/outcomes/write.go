package outcomes

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// writeTime is how long a write counts as running if its node reports nothing.
const writeTime = time.Minute

// write is the record of one device write.
type write struct {
	odb.Once
	details details
	earlier bool // it is that of an earlier attempt
}

func (w *write) change(state odb.OnceState, otherHolders ...string) odb.OnceChange {
	w.State, w.Left, w.Answer = state, forever, w.details.encode()
	if state == odb.OnceBegun {
		w.Left = writeTime
	}
	return odb.OnceChange{To: w.Once, Holders: append(otherHolders, w.Holder)}
}

// writeKey returns a key that is the same in each attempt at the message. It omits the value, which
// can depend on the time or on the device.
func (t *Tracker) writeKey(to service.DeviceWrite) string {
	address := digest(to.Connection, to.Target)
	if m := t.root.Message; m != nil && m.Batch != nil {
		address = digest(address, m.Batch.Entry, strconv.Itoa(m.Batch.Index))
	}
	t.counts[address]++
	return writePrefix + digest(t.origin, address, strconv.Itoa(t.counts[address]))
}

// RecordWrite implements [service.Tracker].
func (t *Tracker) RecordWrite(ctx context.Context, to service.DeviceWrite) (func(service.WriteOutcome), error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ended || t.running > 0 {
		return func(service.WriteOutcome) {}, nil
	}
	if t.origin == "" {
		t.identify(ctx)
	}
	l := t.ledger
	w := &write{
		Once: odb.Once{Key: t.writeKey(to), Holder: holder(l.cfg.Node, odb.NewID(), to.Service, t.root.CID)},
		details: details{
			At: l.cfg.Now(), Connection: to.Connection, Target: textlimit.Bytes(to.Target, maxSource), Value: digest(string(to.Value)),
			Keys: t.businessKeys(), Messages: []messageRef{t.message},
		},
	}
	if t.content != "" {
		w.details.Content, w.details.Origin = t.content, t.origin
	}
	t.writes = append(t.writes, w)
	before := t.findEarlier(ctx, w)
	d, r := detailsOf(before), l.describe(before)
	switch {
	case before.State == odb.OnceDone && (t.resent || d.Value == w.details.Value || strings.HasPrefix(r.Version, decidedMark)):
		w.Once, w.details, w.earlier = before, d, true
		if !slices.Contains(d.Messages, t.message) { // a redelivery can have new IDs
			w.details.addMessage(t.message)
			l.put(ctx, w.change(odb.OnceDone), false)
		}
		return nil, nil //nolint:nilnil // the contract for a write that is skipped
	case before.State != "" && before.State != odb.OnceDone:
		// A new holder prevents a node that has lost its lease from deleting the record.
		w.Holder, w.details, w.earlier = holder(r.Node, odb.NewID(), r.Service, r.CID), d, true
		w.details.addMessage(t.message)
		l.put(ctx, w.change(odb.OnceLost, before.Holder), false)
	case l.put(ctx, w.change(odb.OnceBegun, before.Holder), before.State == ""):
		return func(o service.WriteOutcome) { t.update(func() { t.finishWrite(ctx, w, o) }) }, nil
	default: // another node has just started it
		w.earlier = true
	}
	err := service.Errorf(http.StatusFailedDependency, service.CodeOutgoing, "an earlier attempt to write to %s has an unknown outcome; see %s in signalbox once list --lost", to.Connection, w.Key)
	err.Details = map[string]any{"connection": to.Connection, "sent": true}
	return nil, err
}

// findEarlier returns the record of an earlier attempt at w, if there is one. If the key belongs to another
// message with the same ID, w gets a unique key, which no resend finds.
func (t *Tracker) findEarlier(ctx context.Context, w *write) odb.Once {
	if _, concurrent := t.ledger.active.LoadOrStore(w.Key, true); !concurrent {
		before := t.ledger.lookUp(ctx, w.Key)
		d := detailsOf(before) // without messages if the service has caught the error
		same := len(d.Messages) > 0 || t.resent || d.Value == w.details.Value
		if before.State == "" || t.repeats && same {
			return before
		}
		t.ledger.active.Delete(w.Key)
	}
	w.Key, w.details.Messages = writePrefix+digest(w.Holder), nil
	return odb.Once{}
}

func (t *Tracker) finishWrite(ctx context.Context, w *write, o service.WriteOutcome) {
	switch o {
	case service.WriteExecuted:
		t.ledger.put(ctx, w.change(odb.OnceDone), false)
	case service.WriteNotExecuted:
		t.ledger.put(ctx, w.change(""), false)
	case service.WriteUnknown: // endWrites stores it, when the call's result is known
	}
}

// endWrites stores the unknown outcomes. Confirmed writes are retained only if the message now waits for
// an operator; after any other failure, a retry writes again.
func (t *Tracker) endWrites(ctx context.Context, failed bool) {
	l := t.ledger
	waits := failed && (len(t.lost) > 0 || slices.ContainsFunc(t.writes, func(w *write) bool { return w.State == odb.OnceBegun || w.State == odb.OnceLost }))
	for _, w := range t.writes {
		switch {
		case w.State == odb.OnceBegun && !w.earlier:
			if w.details.Keys = t.businessKeys(); !failed {
				w.details.Messages = nil
			}
			l.cfg.Log.WarnContext(ctx, "device write outcome is unknown", "key", w.Key, "connection", w.details.Connection, "cid", t.root.CID)
			l.put(ctx, w.change(odb.OnceLost), false)
		case w.State == odb.OnceDone && (!failed || !waits && !w.earlier):
			l.put(ctx, deletion(w.Once), false)
		}
		l.active.Delete(w.Key)
	}
	l.active.Delete(t.origin)
}
