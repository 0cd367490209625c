package outcomes

import (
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

	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

// outbox holds the last change of each record that the ODB has not confirmed, one per file.
type outbox struct {
	dir string
	log *slog.Logger

	mu      sync.Mutex
	pending map[string]*pendingChange // by key; nil until the files are read
}

type pendingChange struct {
	odb.OnceChange
	localOnly bool // the ODB certainly lacks the record, so a deletion need not reach it
}

// lock acquires the mutex, and reads the files of an earlier process on first use.
func (b *outbox) lock() {
	b.mu.Lock()
	if b.pending != nil {
		return
	}
	b.pending = map[string]*pendingChange{}
	files, err := os.ReadDir(b.dir)
	b.report(err)
	for _, f := range files {
		if filepath.Ext(f.Name()) != ".json" {
			continue
		}
		var c odb.OnceChange
		text, err := hostfs.ReadFile(filepath.Join(b.dir, f.Name()))
		if err = errors.Join(err, json.Unmarshal(text, &c)); err != nil || c.To.Key == "" {
			b.log.Error("skipping an unreadable record of an outcome", "file", f.Name(), "error", err)
			continue
		}
		if c.To.State == odb.OnceBegun {
			c.To.State = odb.OnceLost
		}
		b.pending[c.To.Key] = &pendingChange{OnceChange: c}
	}
}

func (b *outbox) report(err error) {
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		b.log.Error("cannot access the local records of outcomes; an operation may repeat after a restart", "error", err)
	}
}

func (b *outbox) path(key string) string { return filepath.Join(b.dir, digest(key)+".json") }

func (b *outbox) get(key string) (odb.Once, bool) {
	b.lock()
	defer b.mu.Unlock()
	if p := b.pending[key]; p != nil {
		return p.To, true
	}
	return odb.Once{}, false
}

// withPrefix returns the pending records whose keys have a prefix. A deleted one has no state and no answer.
func (b *outbox) withPrefix(prefix string) map[string]odb.Once {
	b.lock()
	defer b.mu.Unlock()
	all := map[string]odb.Once{}
	for key, p := range b.pending {
		switch {
		case !strings.HasPrefix(key, prefix):
		case p.To.State == "":
			all[key] = odb.Once{}
		default:
			all[key] = p.To
		}
	}
	return all
}

// writes returns the pending records of device writes by key. A deleted one is empty.
func (b *outbox) writes() map[string]odb.Once {
	b.lock()
	defer b.mu.Unlock()
	all := map[string]odb.Once{}
	for key, p := range b.pending {
		if p.To.State == "" {
			all[key] = odb.Once{}
		} else if isWrite(key) {
			all[key] = p.To
		}
	}
	return all
}

func (b *outbox) put(c odb.OnceChange, isNew bool) {
	b.lock()
	defer b.mu.Unlock()
	key := c.To.Key
	if p := b.pending[key]; p != nil {
		isNew = p.localOnly
		if len(c.Holders) > 0 { // the ODB may still have an earlier holder
			c.Holders = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.Holders, p.Holders))))
		}
	}
	if isNew && c.To.State == "" {
		b.remove(key)
		return
	}
	b.pending[key] = &pendingChange{c, isNew}
	text, err := json.Marshal(c)
	if err = errors.Join(err, atomicfile.MkdirPrivate(b.dir)); err == nil {
		err = atomicfile.Write(b.path(key), text)
	}
	b.report(err)
}

func (b *outbox) remove(key string) {
	delete(b.pending, key)
	b.report(hostfs.Remove(b.path(key)))
}

// flush applies the changes until one fails. After a conflict, the ODB's record is the valid one.
func (b *outbox) flush(apply func(odb.OnceChange) error) {
	b.lock()
	defer b.mu.Unlock()
	for _, key := range slices.Collect(maps.Keys(b.pending)) {
		p := b.pending[key]
		if p == nil {
			continue
		}
		p.localOnly = false
		b.mu.Unlock()
		err := apply(p.OnceChange)
		b.mu.Lock()
		if err != nil && odb.KindOf(err) != odb.Conflict {
			return
		}
		if b.pending[key] == p {
			b.remove(key)
		}
	}
}
