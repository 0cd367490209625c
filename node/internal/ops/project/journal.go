package project

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

const (
	journalFormat = 1
	keyFormat     = "%012d_%06d" // the number of a record and of its part
	compactAt     = 32           // records that precede the history
)

// journalRecord is one change of the origins. It is stored as gzipped JSON, split over cursor entries.
type journalRecord struct {
	Format   int            `json:"format"`
	Revision int64          `json:"revision"`
	Later    bool           `json:"later,omitempty"` // written after the revision, by a promotion without changes
	Set      []merge.Origin `json:"set,omitempty"`
	Remove   []merge.Key    `json:"remove,omitempty"`

	number int64
	keys   []string
}

// Journal is the history of a cluster's origins.
type Journal struct{ records []journalRecord }

// CursorReader reads decrypted cursors.
type CursorReader = smallstate.CursorReader

// ReadJournal reads the whole journal in one transaction.
func ReadJournal(ctx context.Context, store CursorReader) (Journal, error) {
	entries, err := smallstate.Origins.Page(ctx, store, "", math.MaxInt32)
	if err != nil {
		return Journal{}, fmt.Errorf("read the record of promotions: %w", err)
	}
	var j Journal
	for len(entries) > 0 {
		var r journalRecord
		var data []byte
		_, _ = fmt.Sscanf(entries[0].Key, "%12d", &r.number) // with another key, data stays empty and is rejected
		for len(entries) > 0 && entries[0].Key == fmt.Sprintf(keyFormat, r.number, len(r.keys)) {
			data, r.keys, entries = append(data, entries[0].Value...), append(r.keys, entries[0].Key), entries[1:]
		}
		if err := r.decode(data); err != nil {
			return Journal{}, odb.Errorf(odb.Conflict, "read the record of promotions", "", "entry %d: %w", r.number, err)
		}
		j.records = append(j.records, r)
	}
	return j, nil
}

func (r *journalRecord) decode(data []byte) error {
	text, err := gzip.NewReader(bytes.NewReader(data))
	if err == nil {
		err = json.NewDecoder(text).Decode(r)
	}
	if err == nil && r.Format != journalFormat {
		err = errors.New("a newer release wrote it; upgrade this node")
	}
	for _, origin := range r.Set {
		odb.DropFormerValues(origin.Kind, origin.Fields)
	}
	return err
}

func (r *journalRecord) entries() (out []odb.CursorEntry) {
	var data bytes.Buffer
	w := gzip.NewWriter(&data)
	_ = json.NewEncoder(w).Encode(r) // plain data, written to memory
	_ = w.Close()
	for part := range slices.Chunk(data.Bytes(), odb.MaxCursorValue) {
		out = append(out, odb.CursorEntry{Key: fmt.Sprintf(keyFormat, r.number, len(out)), Value: part})
	}
	return out
}

// At returns the origins that were last valid at a revision.
func (j Journal) At(revision int64) merge.Origins {
	return j.fold(func(r journalRecord) bool { return r.Revision <= revision })
}

// Committed returns the origins as the transaction of a revision left them.
func (j Journal) Committed(revision int64) merge.Origins {
	return j.fold(func(r journalRecord) bool { return r.Revision < revision || r.Revision == revision && !r.Later })
}

// isPromotion reports whether a promotion wrote the record and created its revision.
func (r *journalRecord) isPromotion() bool {
	return !r.Later && slices.ContainsFunc(r.Set, func(o merge.Origin) bool { return o.Applied.Revision == r.Revision })
}

// countWhile returns how many records were ever written before the first that is not included.
func (j Journal) countWhile(include func(journalRecord) bool) (count int64) {
	for _, r := range j.records {
		if !include(r) {
			break
		}
		count = r.number + 1
	}
	return count
}

// promotions lists the revisions that promotions created, oldest first.
func (j Journal) promotions() (revisions []int64) {
	for _, r := range j.records {
		if r.isPromotion() {
			revisions = append(revisions, r.Revision)
		}
	}
	return revisions
}

// LatestPromotion returns the revision of the newest promotion that was not undone, or 0.
func (j Journal) LatestPromotion() (revision int64) {
	for _, o := range j.At(math.MaxInt64) {
		revision = max(revision, o.Applied.Revision)
	}
	return revision
}

func (j Journal) fold(include func(journalRecord) bool) merge.Origins {
	all := merge.Origins{}
	for _, r := range j.records {
		if !include(r) {
			break
		}
		for _, key := range r.Remove {
			delete(all, key)
		}
		for _, o := range r.Set {
			all[o.Key] = o
		}
	}
	return all
}

func difference(before, after merge.Origins) journalRecord {
	r := journalRecord{Format: journalFormat}
	for key, o := range after {
		if !o.Equal(before[key]) {
			r.Set = append(r.Set, o)
		}
	}
	for key := range before {
		if _, remains := after[key]; !remains {
			r.Remove = append(r.Remove, key)
		}
	}
	return r
}

// Write returns the write that makes next the origins, or nil if they already are. revision is the
// newest one, and revises says whether the write creates the next. Records before historyStart,
// which no rollback can reach, are eventually combined into one.
func (j Journal) Write(next merge.Origins, revision int64, revises bool, historyStart int64) *odb.JournalWrite {
	r := difference(j.At(revision), next)
	if len(r.Set)+len(r.Remove) == 0 {
		return nil
	}
	r.Revision, r.Later = revision, !revises
	if revises {
		r.Revision++
	}
	w := &odb.JournalWrite{Cursor: smallstate.Origins.Name(), Revision: revision}
	var expired []journalRecord
	for _, old := range j.records {
		r.number, w.Last = old.number+1, old.keys[len(old.keys)-1]
		if old.Revision < historyStart {
			expired = append(expired, old)
		}
	}
	w.Insert = r.entries()
	if len(expired) >= compactAt {
		combined := difference(nil, j.At(historyStart-1))
		for _, old := range expired {
			combined.number, combined.Revision, w.Delete = old.number, old.Revision, append(w.Delete, old.keys...)
		}
		w.Insert = append(w.Insert, combined.entries()...)
	}
	return w
}
