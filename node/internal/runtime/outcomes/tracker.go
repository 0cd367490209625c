package outcomes

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// Tracker implements [service.Tracker]. Its methods for ctx.once do nothing on a nil tracker.
type Tracker struct {
	store   *Store
	root    *service.Call
	message messageRef
	repeats bool // an earlier call may have processed the message
	resent  bool // an operator has resent it

	mu       sync.Mutex
	ended    bool
	running  []*journal          // of the operations of ctx.once, innermost last
	onces    []*journal          // including those that have ended
	progress map[string]progress // by key
	results  map[string][]byte   // by key: those that the message does not retain yet
	retained []odb.Once          // the copies that it has used
	lost     map[string]details  // by key
	journal  journal             // of the writes outside ctx.once
	blocked  error               // why no more writes are sent
	origin   string              // the identity in the keys of writes; set at the first one
	content  string              // a digest of the message, if it has no ID

	effects    trackedEffects
	firstWrite sync.Once // see [Tracker.markBeforeWrite]

	usedIDs     idSet    // of the runs and signals of this call
	idsRecord   odb.Once // in which earlier attempts have stored theirs
	idsMu       sync.Mutex
	retainedIDs idSet // nil until they are read; guarded by idsMu
}

// Track implements [service.Outcomes].
func (s *Store) Track(root *service.Call) service.Tracker {
	m := messageRef{CID: root.CID, Service: root.Service, Resend: root.Channel != "alert"}
	if s.cfg.Steps != nil {
		m.Run = s.cfg.Steps.RunOf(root)
	}
	t := &Tracker{store: s, root: root, repeats: true, resent: m.Resend && root.RepeatID != "", results: map[string][]byte{}, lost: map[string]details{}, progress: map[string]progress{}, usedIDs: idSet{}}
	t.effects.unknown = map[string]bool{}
	if t.resent {
		m.CID = root.RepeatID
	}
	switch {
	case root.Message != nil:
		channel := cmp.Or(root.Identity.Channel, s.channelID(root.Message.Source))
		m.Identity, m.Source = digest(channel, root.Message.ID), textlimit.Prefix(root.Message.ID, maxSource)
		t.repeats = !isFirstDelivery(root.Message) || root.Message.Attempt > 1 || t.resent
		if root.Channel == "file" && m.Source != root.Message.ID {
			m.File = root.Message.ID
		}
	case root.Job != nil:
		m.Identity = digest(root.Job.Run)
	default:
		m.Identity, m.Request = digest(cmp.Or(root.Identity.Channel, root.Service), root.RequestID()), root.Identity.ID
		t.repeats = root.RepeatID != "" || root.Identity.Repeatable
	}
	t.message = m
	root.CheckAtReturn(func() error { return t.checkReturn(context.Background()) })
	return t
}

// channelID returns an identifier that survives a rename.
func (s *Store) channelID(name string) string {
	if snap := s.snapshot.Load(); snap != nil {
		if d, ok := snap.Get("channel", name); ok {
			return d.ID
		}
	}
	return name
}

// Of returns the tracker of a call, or nil. A feature's tracker can embed it.
func Of(c *service.Call) *Tracker {
	if t, ok := c.Tracker().(interface{ core() *Tracker }); ok {
		return t.core()
	}
	return nil
}

func (t *Tracker) core() *Tracker { return t }

func (t *Tracker) update(change func()) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.ended {
		change()
	}
}

// Retained returns the result that an earlier, failed attempt at the message had for a key. The result
// is nil if it could not be stored.
func (t *Tracker) Retained(ctx context.Context, key string) (result []byte, found bool, err error) {
	if t == nil || !t.repeats {
		return nil, false, nil
	}
	o, err := t.store.read(ctx, retainedKey(key, t.message.Identity))
	if o.State != odb.OnceDone {
		return nil, false, err
	}
	t.update(func() { t.retained = append(t.retained, o) })
	result, err = t.store.decryptResult(ctx, o)
	return result, true, err
}

// Used records a result that the message retains if the call fails.
func (t *Tracker) Used(key string, result []byte) { t.update(func() { t.results[key] = result }) }

// Lost records that the call left or found a key with an unknown outcome. connection can be empty.
func (t *Tracker) Lost(key, connection string, keep time.Duration) {
	t.update(func() { t.lost[key] = details{Connection: cmp.Or(connection, t.lost[key].Connection), Keep: keep} })
}

// End implements [service.Tracker].
func (t *Tracker) End(ctx context.Context, failed bool) {
	t.update(func() { t.ended = true })
	s := t.store
	t.reportResults(ctx)
	t.reportUnknownEffects(ctx)
	t.endCorrection(ctx, failed)
	t.endWrites(ctx, failed)
	t.endIDs(ctx, failed)
	for key, d := range t.lost {
		if err := s.briefly(ctx, func(ctx context.Context) error { return t.describeLost(ctx, key, d, failed) }); err != nil {
			s.cfg.Log.WarnContext(ctx, "cannot store the details of an unknown outcome", "key", key, "cid", t.root.CID, "error", err)
			break
		}
	}
	for _, o := range t.retained {
		d := detailsOf(o)
		if !failed {
			s.put(ctx, deletion(o), false)
		} else if !slices.Contains(d.Messages, t.message) { // a redelivery can have a new correlation ID
			d.addMessage(t.message)
			o.Answer = d.encode()
			s.put(ctx, odb.OnceChange{To: o, Holders: []string{o.Holder}}, false)
		}
	}
	if failed {
		for key, result := range t.results {
			s.put(ctx, s.retain(key, result, t.message), false)
		}
	}
}

// describeLost adds what the call knows to the record of a key, unless an operator has decided it.
func (t *Tracker) describeLost(ctx context.Context, key string, known details, failed bool) error {
	for {
		o, err := t.store.get(ctx, key)
		expiring := o.State == odb.OnceBegun && o.Left <= time.Second
		if o.State != odb.OnceLost && !expiring {
			return err
		}
		d, to := detailsOf(o), o
		d.Connection, d.Keep = cmp.Or(d.Connection, known.Connection), max(d.Keep, known.Keep)
		if p, ran := t.progress[key]; ran {
			d.progress = p
		}
		if len(d.Keys) == 0 && d.Encrypted == nil {
			d.Keys = t.businessKeys()
		}
		if failed {
			d.addMessage(t.message)
		}
		to.Answer = d.encode()
		if err := t.store.change(ctx, odb.OnceChange{From: &o, To: to}); odb.KindOf(err) != odb.Conflict {
			return err
		}
	}
}

func (t *Tracker) businessKeys() []api.BusinessKey { return businessKeysOf(t.root) }

func businessKeysOf(c *service.Call) (keys []api.BusinessKey) {
	all := c.Keys()
	for _, k := range all[:min(len(all), maxListed)] {
		keys = append(keys, api.BusinessKey(k))
	}
	return keys
}
