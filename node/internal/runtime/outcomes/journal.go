package outcomes

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"slices"
	"strconv"

	"signalbox.internal/odb"
)

// journal holds the device writes of one message, batch or ctx.once key, across attempts.
type journal struct {
	origin string   // the identity from which keys are derived
	batch  []string // the entry and index, for a batch of a file
	once   string   // the key of ctx.once, if any

	unrecorded bool // the service has asked to repeat the operation
	complete   bool // all records of earlier attempts have been read
	position   int  // of the current write, from 1
	writes     []*write
	others     []*write // the executed writes of the same message in other journals
	blocked    error    // why this attempt may send nothing more

	run     int      // the number of this attempt
	state   string   // a digest of what it has observed
	reached []*write // its writes, including those that were not sent
	shared  bool     // the message's journal may have some of its writes

	changedFirst bool // it has changed state before its first write
	progressed   bool // it has changed state or sent a write since
}

// closedJournal marks the writes of a completed ctx.once, which no attempt repeats.
const closedJournal = "closed"

func onceJournal(key string) *journal { return &journal{origin: digest("once", key), once: key} }

func (j *journal) id() string { return digest(append([]string{j.origin}, j.batch...)...) }

// key returns the key of the nth write to an address. Earlier releases derive the same one.
func (j *journal) key(d *details, n int) string {
	address := digest(d.Connection, d.Target)
	if j.batch != nil {
		address = digest(append([]string{address}, j.batch...)...)
	}
	return writePrefix + digest(j.origin, address, strconv.Itoa(n))
}

func (j *journal) has(key string) bool {
	return slices.ContainsFunc(j.writes, func(w *write) bool { return w.Key == key })
}

// freeKey returns the first key for an address that the journal does not use.
func (j *journal) freeKey(d *details) string {
	used := map[string]bool{}
	for _, w := range j.writes {
		used[w.Key] = true
	}
	for n := 1; ; n++ {
		if key := j.key(d, n); !used[key] {
			return key
		}
	}
}

func (j *journal) filter(keep func(*write) bool) []*write {
	return slices.DeleteFunc(slices.Clone(j.writes), func(w *write) bool { return !keep(w) })
}

// owns reports whether a record, one of total, belongs to the journal.
func (j *journal) owns(key string, d *details, total int) bool {
	if len(d.Messages) == 0 && d.Once == "" {
		return false
	}
	if d.Journal != "" {
		return d.Journal == j.id()
	}
	// An earlier release has stored it.
	if cmp.Or(d.Origin, d.Messages[0].Identity) != j.origin {
		return false
	}
	for n := range total {
		if j.batch == nil || j.key(d, n+1) == key {
			return true
		}
	}
	return false
}

// load adds the records of earlier attempts. Unless all is set, it reads only one page, so that a backlog
// of unknown outcomes does not slow down new messages.
func (t *Tracker) load(ctx context.Context, j *journal, all bool) {
	limit := pageSize
	if all {
		limit = math.MaxInt
	}
	var records map[string]odb.Once
	records, j.complete = t.store.knownWrites(ctx, limit)
	for _, o := range records {
		t.adopt(ctx, j, o, len(records))
	}
}

func (t *Tracker) adopt(ctx context.Context, j *journal, o odb.Once, total int) {
	_, concurrent := t.store.active.Load(o.Key)
	w := &write{Once: o, details: detailsOf(o), earlier: true}
	switch d := &w.details; {
	case j.has(o.Key), concurrent && d.Once == "":
	case j.owns(o.Key, d, total):
		t.store.decrypt(ctx, d)
		j.writes = append(j.writes, w)
	case !t.repeats, o.State != odb.OnceDone, d.Held != "", d.Journal == closedJournal, !slices.Equal(d.Batch, t.batch()):
	case slices.ContainsFunc(d.Messages, func(m messageRef) bool { return m.Identity == t.message.Identity }):
		t.store.decrypt(ctx, d)
		j.others = append(slices.DeleteFunc(j.others, func(e *write) bool { return e.Key == w.Key }), w)
	}
}

func (t *Tracker) batch() []string {
	if m := t.root.Message; m != nil && m.Batch != nil {
		return []string{m.Batch.Entry, strconv.Itoa(m.Batch.Index)}
	}
	return nil
}

// bypassed returns the writes of other journals that this attempt should have reached. There are some
// if writes have moved into or out of ctx.once, or its key has changed.
func (t *Tracker) bypassed(j *journal) []*write {
	all := t.allWrites()
	return slices.DeleteFunc(slices.Clone(j.others), func(other *write) bool {
		return other.State == "" || slices.ContainsFunc(all, func(w *write) bool { return w.Key == other.Key && (w.details.Omitted || !w.unmatched()) })
	})
}

func (t *Tracker) allWrites() []*write {
	all := slices.Clone(t.journal.writes)
	for _, j := range t.onces {
		all = append(all, j.writes...)
	}
	return all
}

func (d *details) sameAddress(now *details) bool {
	if d.Device == "" {
		return d.Connection == now.Connection && d.Target == now.Target
	}
	return d.Device == now.Device && d.Address == now.Address
}

func (d *details) sameWrite(now *details) bool { return d.sameAddress(now) && d.Value == now.Value }

// deviceID identifies a connection across renames, for as long as it leads to the same device.
func (s *Store) deviceID(connection string) string {
	if snap := s.snapshot.Load(); snap != nil {
		if spec, ok := odb.Find[*odb.OutgoingSpec](snap, "outgoing", connection); ok {
			d, _ := snap.Get("outgoing", connection)
			var at struct {
				Path   string
				Serial struct{ Node, Device string }
			}
			if settings, err := json.Marshal(spec.Settings); err == nil {
				_ = json.Unmarshal(settings, &at) // each protocol has only some of the fields
			}
			return digest(d.ID, spec.Host, strconv.Itoa(spec.Port), at.Path, at.Serial.Node, at.Serial.Device)
		}
	}
	return digest(connection)
}

func (s *Store) isDevice(connection string) bool {
	snap := s.snapshot.Load()
	if snap == nil {
		return false
	}
	spec, ok := odb.Find[*odb.OutgoingSpec](snap, "outgoing", connection)
	return ok && isDeviceType(spec)
}

func isDeviceType(s *odb.OutgoingSpec) bool { return s.Type == "modbus" || s.Type == "opcua" }
