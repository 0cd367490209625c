package sql

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
)

const (
	saveEvery = time.Second

	// The keys of the cursor's entries.
	positionKey   = "position"
	settledPrefix = "settled_"

	settledPerEntry = 512
)

// mark is a place in the order of position and ID. The zero value precedes all rows, and a mark
// without an ID follows all rows with its position.
type mark struct{ position, id any }

func markOf(ref rowRef) mark { return mark{ref.position, ref.id} }

func (m mark) equal(other mark) bool {
	return (m.position == nil) == (other.position == nil) && (m.id == nil) == (other.id == nil) &&
		valueText(m.position) == valueText(other.position) && valueText(m.id) == valueText(other.id)
}

// MarshalJSON writes both values as parameters are written, but with exact integers.
func (m mark) MarshalJSON() ([]byte, error) {
	encode := func(v any) json.RawMessage {
		switch v.(type) {
		case int64, uint64, decimal:
			return json.RawMessage(valueText(v))
		}
		return appendValue(nil, v)
	}
	return json.Marshal([]json.RawMessage{encode(m.position), encode(m.id)})
}

// UnmarshalJSON implements [json.Unmarshaler].
func (m *mark) UnmarshalJSON(text []byte) (err error) {
	var values [2]json.RawMessage
	if err = json.Unmarshal(text, &values); err == nil {
		m.position, err = paramFromJSON(values[0])
	}
	if err == nil {
		m.id, err = paramFromJSON(values[1])
	}
	return err
}

// savedPosition is the entry under positionKey.
type savedPosition struct {
	// Settings are those that the position depends on. When they change, it is discarded.
	Settings string `json:"settings"`
	Floor    mark   `json:"floor"`
	Head     mark   `json:"head"`
	Fall     *fall  `json:"fall,omitempty"`
	// Resets counts how often the table's positions have restarted. It outlasts the settings.
	Resets int `json:"resets,omitempty"`
}

// positionStore maps the state of a [follower] to the entries of a cursor: the floor and the
// head, and lists of the fingerprints of settled rows between them. It is not safe for
// concurrent use.
type positionStore struct {
	cursor   connector.Cursor
	settings string
	// inherited has the rows that were settled before this source started, until the first sweep ends.
	inherited map[uint64]bool

	lists   map[string][]byte // by key; 8 bytes per fingerprint
	last    int               // number of the list that grows
	dirty   map[string]bool   // keys of the lists that have changed
	written []byte            // the entry under positionKey
}

// loadPosition reads a cursor. The position is zero if none was saved with the current settings. The
// error is [connector.ErrPositionReset] while an operator must decide.
func loadPosition(ctx context.Context, cursor connector.Cursor, t *table) (*positionStore, savedPosition, error) {
	s := &positionStore{
		cursor: cursor, settings: strings.Join([]string{t.Table, t.IDColumn, t.positionColumn(), t.Start, t.StartAfter}, "\n"),
		inherited: map[uint64]bool{}, lists: map[string][]byte{}, dirty: map[string]bool{},
	}
	var saved savedPosition
	entries, err := cursor.Load(ctx)
	if s.written = entries[positionKey]; err == nil && s.written != nil {
		err = json.Unmarshal(s.written, &saved)
	}
	if err != nil {
		return nil, saved, fmt.Errorf("load the position in %s: %w", t.Table, err)
	}
	if saved.Settings != s.settings {
		saved = savedPosition{Resets: saved.Resets}
	}
	if err := s.applyDecision(entries[connector.PositionResetKey], &saved); err != nil {
		return nil, saved, err
	}
	for key, list := range entries {
		number, err := strconv.Atoi(strings.TrimPrefix(key, settledPrefix))
		switch {
		case err != nil:
		case saved.Head.position == nil: // nothing was read with this position
			s.dirty[key] = true
		default:
			s.lists[key], s.last = list, max(s.last, number)
			for _, id := range fingerprints(list) {
				s.inherited[id] = true
			}
		}
	}
	return s, saved, nil
}

func fingerprints(list []byte) []uint64 {
	ids := make([]uint64, len(list)/8)
	for i := range ids {
		ids[i] = binary.BigEndian.Uint64(list[8*i:])
	}
	return ids
}

// add records a settled row.
func (s *positionStore) add(id uint64) {
	if len(s.lists[settledPrefix+strconv.Itoa(s.last)]) >= 8*settledPerEntry {
		s.last++
	}
	key := settledPrefix + strconv.Itoa(s.last)
	s.lists[key], s.dirty[key] = binary.BigEndian.AppendUint64(s.lists[key], id), true
}

// retain deletes the lists that have no row in the window. It is called after a complete sweep.
func (s *positionStore) retain(inWindow func(id uint64) bool) {
	s.inherited = nil
	for key, list := range s.lists {
		if !slices.ContainsFunc(fingerprints(list), inWindow) {
			delete(s.lists, key)
			s.dirty[key] = true
		}
	}
}

// changes returns the entries that differ from the cursor's.
func (s *positionStore) changes(current savedPosition) (map[string][]byte, error) {
	current.Settings = s.settings
	position, err := json.Marshal(current)
	entries := map[string][]byte{}
	if !bytes.Equal(position, s.written) {
		entries[positionKey] = position
	}
	for key := range s.dirty {
		entries[key] = s.lists[key]
	}
	return entries, err
}

// saved records that the cursor has stored entries.
func (s *positionStore) saved(entries map[string][]byte) {
	for key, value := range entries {
		if key == positionKey {
			s.written = value
		} else if bytes.Equal(value, s.lists[key]) {
			delete(s.dirty, key)
		}
	}
}
