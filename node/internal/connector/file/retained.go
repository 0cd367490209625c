package file

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/node/internal/connector"
)

const (
	retainedPrefix = "r_"      // "r_HASH" is the ledger's key for a retained message ID
	chunkKey       = "content" // of the only entry of a chunk's cursor
	chunkSize      = 512 << 10
	chunkTimeout   = time.Minute
)

// retained describes a file that its server may no longer have. Unlike an outcome, it belongs to
// one version of the file, and stays until that is processed or discarded.
type retained struct {
	File    Info               `json:"file"` // as it was listed
	Version string             `json:"version,omitempty"`
	Gone    bool               `json:"gone,omitempty"`   // the server has confirmed the removal
	Length  int64              `json:"length,omitempty"` // of the content
	Stored  bool               `json:"stored,omitempty"` // all chunks have been written
	Done    bool               `json:"done,omitempty"`   // only the chunks remain to be deleted
	Failure *connector.Failure `json:"failure,omitempty"`
	staged
}

func (r retained) info() Info {
	r.File.Version = r.Version
	return r.File
}

func (r retained) id() string { return messageID(r.info()) }

func (r retained) key() string { return ledgerKey(retainedPrefix, r.id()) }

func (r retained) waiting() bool { return !r.Done && r.Failure == nil }

func (l *ledger) retainedFile(id string) (retained, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r, ok := l.retained[ledgerKey(retainedPrefix, id)]
	return r, ok
}

// retainedFiles returns the oldest first.
func (l *ledger) retainedFiles() []retained {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.SortedFunc(maps.Values(l.retained), oldestFirst)
}

func oldestFirst(x, y retained) int {
	return cmp.Or(x.File.Modified.Compare(y.File.Modified), byName(x.File, y.File))
}

// saveRetained stores r together with other entries.
func (l *ledger) saveRetained(ctx context.Context, r retained, entries map[string][]byte) (err error) {
	if entries[r.key()], err = json.Marshal(r); err != nil {
		return err
	}
	return l.save(ctx, entries)
}

// chunk returns the cursor that stores the content of r from an offset. Each chunk has its own,
// so that loading the ledger loads no content.
func (l *ledger) chunk(r retained, offset int64) (connector.Cursor, error) {
	parts, ok := l.cursor.(connector.Partitioned)
	if !ok {
		return nil, errors.New("the channel's cursor cannot store content")
	}
	return parts.Partition(r.key() + "_" + strconv.FormatInt(offset/chunkSize, 10)), nil
}

func (l *ledger) saveChunk(ctx context.Context, r retained, offset int64, data []byte) error {
	ctx, cancel := context.WithTimeout(ctx, chunkTimeout)
	defer cancel()
	chunk, err := l.chunk(r, offset)
	if err != nil {
		return err
	}
	if err := chunk.Save(ctx, map[string][]byte{chunkKey: data}); err != nil {
		return odbError{err}
	}
	return nil
}

// retain stores a file, and its content if it has a local copy. The description is written first,
// so that an interruption leaves a visible failure and no orphaned chunks.
func (l *ledger) retain(ctx context.Context, c claim, gone bool) error {
	r, entries := retained{File: c.Info, Version: c.Version, Gone: gone, staged: c.staged}, l.endDownload(c.id)
	if o, known := l.outcome(c.id); known { // a resend
		r.Failure = o.Failure
	}
	if key := ledgerKey(filePrefix, c.Name); l.fileOutcome(key).ID == c.id {
		entries[key] = nil
	}
	if c.local != nil {
		r.Length = c.local.Size()
	}
	if err := l.saveRetained(ctx, r, entries); err != nil || c.local == nil {
		return err
	}
	for offset := int64(0); offset < r.Length; offset += chunkSize {
		data := make([]byte, min(chunkSize, r.Length-offset))
		if _, err := io.ReadFull(io.NewSectionReader(c.local, offset, chunkSize), data); err != nil {
			return err
		}
		if err := l.saveChunk(ctx, r, offset, data); err != nil {
			return err
		}
	}
	r.Stored = true
	return l.saveRetained(ctx, r, entries)
}

// forget deletes a retained file and its content.
func (l *ledger) forget(ctx context.Context, r retained) error {
	for offset := int64(0); offset < r.Length; offset += chunkSize {
		if err := l.saveChunk(ctx, r, offset, nil); err != nil {
			return err
		}
	}
	return l.save(ctx, map[string][]byte{r.key(): nil})
}

// content returns a reader of the stored content of r.
func (l *ledger) content(ctx context.Context, r retained) io.Reader {
	return &chunkReader{length: r.Length, load: func(offset int64) (map[string][]byte, error) {
		chunk, err := l.chunk(r, offset)
		if err != nil {
			return nil, err
		}
		entries, err := chunk.Load(ctx)
		if err != nil {
			return nil, odbError{err}
		}
		return entries, nil
	}}
}

type chunkReader struct {
	load           func(offset int64) (map[string][]byte, error)
	offset, length int64 // offset is that of the next chunk
	current        bytes.Reader
}

// Read implements [io.Reader].
func (r *chunkReader) Read(p []byte) (int, error) {
	if r.current.Len() == 0 && r.offset < r.length {
		entries, err := r.load(r.offset)
		if err != nil {
			return 0, err
		}
		if int64(len(entries[chunkKey])) != min(chunkSize, r.length-r.offset) {
			return 0, fmt.Errorf("the copy in the ODB is damaged at byte %d", r.offset)
		}
		r.current.Reset(entries[chunkKey])
		r.offset += chunkSize
	}
	return r.current.Read(p)
}
