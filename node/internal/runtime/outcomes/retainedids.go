package outcomes

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

const (
	// idsKey takes the place of a key of ctx.once in the records that hold IDs.
	idsKey = ReservedPrefix + "ids"
	// idSize is the size in bytes of an ID's digest.
	idSize = 8
	// maxIDs is how many IDs fit into a record.
	maxIDs = 90_000
)

// idSet holds the digests of the IDs of runs and signals.
type idSet map[string]bool

func (s idSet) add(id string) { s[idDigest(id)] = true }

func idDigest(id string) string {
	sum := sha256.Sum256([]byte(id))
	return string(sum[:idSize])
}

// addRecord adds the IDs of a record, which can be empty.
func (s idSet) addRecord(o odb.Once) {
	for sum := range slices.Chunk(detailsOf(o).Result, idSize) {
		s[string(sum)] = true
	}
}

// idsChange returns the change that adds IDs and their message to the record with a key. o is its current
// state, and can be empty.
func (s *Store) idsChange(ctx context.Context, key string, o odb.Once, ids idSet, m messageRef) odb.OnceChange {
	all := maps.Clone(ids)
	all.addRecord(o)
	sums := slices.Sorted(maps.Keys(all))
	if len(sums) > maxIDs {
		s.cfg.Log.WarnContext(ctx, "a failed message has too many runs and signals to retain their IDs; resend it before retention deletes its runs", "cid", m.CID, "limit", maxIDs)
		sums = sums[:maxIDs]
	}
	d := detailsOf(o)
	d.At, d.Result = s.cfg.Now(), []byte(strings.Join(sums, ""))
	d.Messages = append(slices.DeleteFunc(d.Messages, func(other messageRef) bool { return other == m }), m)
	d.Messages = d.Messages[max(0, len(d.Messages)-maxListed):] // the latest attempt is the unresolved one
	to := odb.Once{Key: key, Holder: odb.NewID(), State: odb.OnceDone, Left: Forever, Answer: d.encode()}
	return odb.OnceChange{To: to, Holders: []string{cmp.Or(o.Holder, to.Holder)}}
}

// UseID records the ID of a run or signal that exists. The message retains it if the call fails.
func (t *Tracker) UseID(id string) { t.update(func() { t.usedIDs.add(id) }) }

// RetainsID reports whether an earlier attempt at the message has used an ID.
func (t *Tracker) RetainsID(ctx context.Context, id string) (bool, error) {
	if t == nil || !t.repeats {
		return false, nil
	}
	t.idsMu.Lock()
	defer t.idsMu.Unlock()
	if t.retainedIDs == nil {
		if err := t.loadIDs(ctx); err != nil {
			return false, err
		}
	}
	return t.retainedIDs[idDigest(id)], nil
}

func (t *Tracker) loadIDs(ctx context.Context) error {
	own, err := t.store.read(ctx, retainedKey(idsKey, t.message.Identity))
	if err != nil {
		return err
	}
	ids := idSet{}
	ids.addRecord(own)
	if t.resent {
		shared, err := t.store.read(ctx, sharedIDsKey(t.message.CID))
		if err != nil {
			return err
		}
		ids.addRecord(shared)
	}
	t.retainedIDs = ids
	t.update(func() { t.idsRecord = own })
	return nil
}

// endIDs stores the IDs that a failed call has used, and deletes those of a message that has succeeded.
func (t *Tracker) endIDs(ctx context.Context, failed bool) {
	const attempts = 5 // the batches of a file can fail at the same time
	s, key := t.store, retainedKey(idsKey, t.message.Identity)
	switch {
	case failed && len(t.usedIDs) > 0:
		for range attempts {
			if s.put(ctx, s.idsChange(ctx, key, s.lookUp(ctx, key), t.usedIDs, t.message), false) {
				return
			}
		}
	case !failed && t.idsRecord.State != "" && t.usedAllIDs():
		s.put(ctx, deletion(t.idsRecord), false)
	}
}

// usedAllIDs reports whether the call has used all IDs of its record. Others belong to another batch, or to
// another message with the same ID.
func (t *Tracker) usedAllIDs() bool {
	for sum := range slices.Chunk(detailsOf(t.idsRecord).Result, idSize) {
		if !t.usedIDs[string(sum)] {
			return false
		}
	}
	return true
}

// sharedIDsKey returns the key of the record that [Store.RetainIDs] writes.
func sharedIDsKey(cid string) string { return retainedKey(idsKey, digest("correlation", cid)) }

// RetainIDs makes the unresolved messages with a correlation ID retain IDs that no call has recorded, as after a
// crash or under an earlier release.
func (s *Store) RetainIDs(ctx context.Context, cid string, ids []string) error {
	key, set := sharedIDsKey(cid), idSet{}
	for _, id := range ids {
		set.add(id)
	}
	o, err := s.get(ctx, key)
	if err != nil {
		return err
	}
	return s.change(ctx, s.idsChange(ctx, key, o, set, messageRef{CID: cid}))
}

// UnresolvedOrigins maps each ID by which an unresolved message is known to the correlation IDs of those messages.
// These IDs are the correlation IDs of its attempts, and its ID at its source or that of its job's run. It omits
// the messages of nodes that do not respond.
func UnresolvedOrigins(ctx context.Context, log Messages) (map[string][]string, error) {
	origins := map[string][]string{}
	err := eachUnresolved(ctx, log, "", func(m messageapi.Message) {
		source := m.Source
		if run, isJob := strings.CutPrefix(m.Identity, "run:"); isJob {
			source = run
		}
		for _, id := range append(correlationIDs(m), source) {
			if id != "" && !slices.Contains(origins[id], m.CID) {
				origins[id] = append(origins[id], m.CID)
			}
		}
	})
	if errors.Is(err, errIncomplete) {
		return origins, nil
	}
	return origins, err
}
