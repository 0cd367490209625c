package readings

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/protocol"
)

// SyncEvery is how often a disk buffer is synced. It bounds what a power cut loses of a device's readings.
const SyncEvery = 10 * time.Second

const (
	saveEvery   = time.Minute // bounds how early a gap can start after a crash with a memory buffer
	historyFile = "history.json"
)

// Store owns the buffers of a node.
type Store struct {
	dir, keyPath string // empty without a data directory
	now          func() time.Time
	space        func(dir string) diskspace.Usage
	log          *slog.Logger
	changed      chan struct{} // signals that the history should be saved soon
	loaded       sync.Once
	saved        []byte // the content of the history file

	keyMu sync.Mutex
	keys  *security.Keyring

	mu       sync.Mutex
	buffers  map[string]*Buffer                     // by channel ID
	channels map[string]odb.Named[*odb.ChannelSpec] // by ID; nil before Apply
}

// NewStore returns the store in a node's data directory. If that is empty, it uses only memory.
func NewStore(dataDir string, now func() time.Time, log *slog.Logger) *Store {
	s := &Store{now: now, space: diskspace.Of, log: log, changed: make(chan struct{}, 1), buffers: map[string]*Buffer{}}
	if dataDir != "" {
		s.dir, s.keyPath = filepath.Join(dataDir, datadir.Readings), filepath.Join(dataDir, datadir.BufferKeys)
	}
	return s
}

// Buffered reports whether the channels of a transport read a device, and so always have a buffer.
func Buffered(transport string) bool {
	p, _ := protocol.Find(transport)
	return p.Readings
}

// Apply sets the existing channels, including disabled ones. All others count as deleted.
func (s *Store) Apply(channels []odb.Named[*odb.ChannelSpec]) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.channels = map[string]odb.Named[*odb.ChannelSpec]{}
	for _, c := range channels {
		if Buffered(c.S.Transport) || FromBroker(c.S.Transport) {
			s.channels[c.ID] = c
		}
	}
	signal(s.changed)
}

// Buffer returns a channel's buffer, and applies the channel's settings to it.
func (s *Store) Buffer(channel odb.Named[*odb.ChannelSpec]) *Buffer {
	s.loaded.Do(s.load)
	b := s.buffer(channel.ID)
	defer b.lock()()
	b.spec, b.history.Name, b.history.Deleted = channel.S, channel.Name, time.Time{}
	b.retryDisk()
	return b
}

func (s *Store) buffer(id string) *Buffer {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.buffers[id] == nil {
		b := &Buffer{
			store: s, id: id, prefix: odb.NewID() + "-", spec: new(odb.ChannelSpec), history: history{Name: id}, overflow: map[string]*record{},
			arrived: make(chan struct{}, 1), progress: make(chan struct{}, 1), removed: make(chan struct{}, 1),
			diskState: diskState{takenRows: map[int64]bool{}},
		}
		b.published.Store(&Status{ID: id})
		s.buffers[id] = b
	}
	return s.buffers[id]
}

func (s *Store) all() []*Buffer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.SortedFunc(maps.Values(s.buffers), func(a, b *Buffer) int { return cmp.Compare(a.id, b.id) })
}

// Status returns the status of a channel's buffer, which is zero if it has none. It does no I/O.
func (s *Store) Status(id string) Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	if b := s.buffers[id]; b != nil {
		return *b.published.Load()
	}
	return Status{}
}

// Statuses returns the status of all buffers, including those of disabled and deleted channels.
func (s *Store) Statuses() (all []Status) {
	for _, b := range s.all() {
		all = append(all, *b.published.Load())
	}
	return all
}

// keyring returns the node's own key. The cluster's keys can be forgotten while a backlog needs them.
func (s *Store) keyring() (_ *security.Keyring, err error) {
	s.keyMu.Lock()
	defer s.keyMu.Unlock()
	if s.keys == nil {
		s.keys, err = security.OpenKeyring(s.keyPath)
	}
	return s.keys, err
}

// load finds the buffers of the previous process.
func (s *Store) load() {
	if s.dir == "" {
		return
	}
	var histories map[string]history
	text, err := hostfs.ReadFile(filepath.Join(s.dir, historyFile))
	if err == nil {
		s.saved, err = text, json.Unmarshal(text, &histories)
	}
	entries, errDir := os.ReadDir(s.dir)
	if err = cmp.Or(err, errDir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.log.Error("cannot read the history of readings; earlier gaps are not reported", "error", err)
	}
	for id, h := range histories {
		s.buffer(id).restore(h)
	}
	for _, entry := range entries {
		if id, ok := strings.CutSuffix(entry.Name(), fileSuffix); ok {
			s.buffer(id)
		}
	}
}

func (s *Store) save() {
	histories := map[string]history{}
	for _, status := range s.Statuses() {
		histories[status.ID] = status.history
	}
	if s.dir == "" || len(histories) == 0 && s.saved == nil {
		return
	}
	text, err := json.Marshal(histories)
	if err == nil && !bytes.Equal(text, s.saved) {
		err = cmp.Or(atomicfile.MkdirAll(s.dir), atomicfile.Write(filepath.Join(s.dir, historyFile), text))
	}
	if err != nil {
		s.log.Warn("cannot store the history of readings; a crash may go unreported", "error", err)
		return
	}
	s.saved = text
}

// Run maintains the buffers until ctx ends, and then closes them. Their producers and readers must
// have stopped by then.
func (s *Store) Run(ctx context.Context) {
	s.loaded.Do(s.load)
	defer s.close()
	tick := time.NewTicker(SyncEvery)
	defer tick.Stop()
	for savedAt := time.Now(); ctx.Err() == nil; {
		backoff.Sleep(ctx, 100*time.Millisecond) // combines the changes of several channels
		select {
		case <-tick.C:
		case <-s.changed:
			savedAt = time.Time{}
		case <-ctx.Done():
		}
		s.maintain()
		if time.Since(savedAt) >= saveEvery || s.counting() {
			savedAt = time.Now()
			s.save()
		}
	}
}

// counting reports whether the number of lost readings in some gap is still growing.
func (s *Store) counting() bool {
	return slices.ContainsFunc(s.Statuses(), func(status Status) bool {
		return slices.ContainsFunc(status.Gaps, func(g Gap) bool { return g.Open && g.Readings > 0 })
	})
}

// maintain syncs the files and removes what has expired.
func (s *Store) maintain() {
	for _, b := range s.all() {
		unlock := b.lock()
		b.retryDisk()
		if b.producers > 0 {
			b.markPolled(causeCrash)
		}
		b.extendOngoing()
		b.closeGaps(func(g Gap) bool { return s.now().Sub(g.Reported).Abs() > SyncEvery })
		s.expire(b)
		unsynced := b.file != nil && b.file.unsynced && !b.awaitsSync
		if unsynced {
			b.file.unsynced = false
		}
		if unlock(); !unsynced {
			continue
		}
		if err := syncFile(b.path()); err != nil {
			unlock = b.lock()
			b.check(err)
			unlock()
		}
	}
}

// expire removes old gaps, and the buffer of a deleted channel. The caller holds the buffer's lock.
func (s *Store) expire(b *Buffer) {
	h, now := &b.history, s.now()
	h.Gaps = slices.DeleteFunc(slices.Clone(h.Gaps), func(g Gap) bool { return now.Sub(g.Reported).Abs() > ReportGaps })
	s.mu.Lock()
	channel, exists := s.channels[b.id]
	known := s.channels != nil
	expired := !h.Deleted.IsZero() && now.Sub(h.Deleted) > ReportGaps
	if known && !exists && expired {
		delete(s.buffers, b.id)
	}
	s.mu.Unlock()
	switch {
	case !known:
	case exists:
		h.Name, h.Deleted = channel.Name, (time.Time{})
		if !channel.S.Enabled {
			b.standby(time.Time{})
		}
	case expired:
		if n := b.waiting(); n > 0 {
			b.log().Warn("discarding the readings of a deleted channel", "readings", n)
		}
		if b.closeFile(); s.dir != "" {
			b.check(removeFile(b.path()))
		}
	default:
		h.Deleted, h.Polled = cmp.Or(h.Deleted, now), time.Time{}
	}
}

// close also writes the readings of memory buffers to disk, because nothing else could store them.
func (s *Store) close() {
	for _, b := range s.all() {
		unlock := b.lock()
		b.addOverflow(true)
		if b.flush(); len(b.memory) > 0 {
			b.log().Error("readings are lost, because they could be neither processed nor stored", "readings", len(b.memory), "error", b.diskErr)
		}
		b.closeFile()
		unlock()
	}
	s.save()
}
