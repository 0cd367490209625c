package file

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
)

const (
	// "d_HASH" is the ledger's key for a download that has started, and whose file has no outcome and
	// is not retained yet. The value is a [retained] without content.
	startedPrefix = "d_"
	// removesKey exists while the server is known to remove files after their download.
	removesKey = "removes"
)

// removed returns the file with the version that it gets once the server has removed it. The next
// file can have the same name, size and time.
func (s staged) removed(f Info) Info {
	f.Version += s.Copy[:min(len(s.Copy), 8)]
	return f
}

func (l *ledger) startedDownload(id string) (retained, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r, ok := l.started[ledgerKey(startedPrefix, id)]
	return r, ok
}

func (l *ledger) startedDownloads() []retained {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.SortedFunc(maps.Values(l.started), oldestFirst)
}

func (l *ledger) startDownload(ctx context.Context, c claim) error {
	ctx, cancel := context.WithTimeout(ctx, chunkTimeout)
	defer cancel()
	value, err := json.Marshal(retained{File: c.Info, Version: c.Version, staged: c.staged})
	if err != nil {
		return err
	}
	return l.save(ctx, map[string][]byte{ledgerKey(startedPrefix, c.id): value})
}

// endDownload returns the entries that end the download of a message, if it has one.
func (l *ledger) endDownload(id string) map[string][]byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	entries := map[string][]byte{}
	for key, r := range l.started {
		if r.id() == id || messageID(r.removed(r.info())) == id {
			entries[key] = nil
		}
	}
	if removes := l.removes.Load(); removes != l.savedRemoves {
		entries[removesKey] = nil
		if removes {
			entries[removesKey] = []byte("true")
		}
	}
	return entries
}

// cancelDownload ends a download without an outcome.
func (l *ledger) cancelDownload(ctx context.Context, id string) error {
	if entries := l.endDownload(id); len(entries) > 0 {
		return l.save(ctx, entries)
	}
	return nil
}

// needsCopy reports whether a file in the staging folder may be the only copy of a message.
func (l *ledger) needsCopy(name string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, files := range []map[string]retained{l.started, l.retained} {
		for _, r := range files {
			if r.Copy == name && !r.Stored && !r.Done {
				return true
			}
		}
	}
	return false
}
