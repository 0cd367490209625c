package kv

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/node/internal/storage/kv/embedded"
)

const (
	// exportPrefix starts the keys that services store through ctx.kv. Other keys (caches and
	// statistics) are not exported.
	exportPrefix   = "kv:"
	exportPageSize = 100 // keys read per page
	// exportTimeout is how long an export retries reading a page. It is long enough for a failover of the
	// embedded Redis.
	exportTimeout       = 20 * time.Second
	exportRetryInterval = 200 * time.Millisecond
	// exportArgsPerCommand is the maximum number of list items, or hash fields and values, in one
	// exported command. It must be even.
	exportArgsPerCommand = 1000
)

// Exportable reports whether [Store.Export] applies: either no external server is configured, or
// the embedded Redis still has ctx.kv keys that have not been moved to that server.
func (s *Store) Exportable() bool {
	return s.server.Load() == nil || len(s.local.Keys(exportPrefix, "", 1)) > 0
}

// Export writes the keys that services store through ctx.kv from the embedded Redis to w, in the
// format of [Config.File]. Each value is read atomically; different keys are read at different
// times.
func (s *Store) Export(ctx context.Context, w io.Writer) error {
	if s.server.Load() != nil { // the primary would forward the reads to the server
		return exportData(ctx, s.local, w)
	}
	return exportFrom(ctx, s.shared, s.local.Now, w)
}

// exportFrom exports the ctx.kv keys of a backend to w, one page at a time.
func exportFrom(ctx context.Context, from backend, now func() time.Time, w io.Writer) error {
	pages := pageReader{from: from, now: now, size: exportPageSize}
	out, err := embedded.NewLogWriter(w)
	for after := ""; err == nil; {
		var page exportedPage
		if page, err = pages.read(ctx, after); err != nil {
			break
		}
		err = page.write(out)
		if page.next == "" {
			break
		}
		after = page.next
	}
	return err
}

// ExportFile is like [Store.Export], but reads the embedded Redis file of a stopped node. The cluster's time
// is unknown then, so it includes expired keys, which a restored node removes.
func ExportFile(ctx context.Context, file string, log *slog.Logger, w io.Writer) error {
	data, err := embedded.Open(embedded.Config{File: file, Now: func() time.Time { return time.Unix(1, 0) }, Log: log}) //nolint:contextcheck // loading has no context
	if err != nil {
		return err
	}
	if data.CurrentLogDamaged() { // Open has closed the file
		return fmt.Errorf("%s is damaged, so keys would be missing; back up another node, or move the file away to back up without ctx.kv", file)
	}
	err = exportData(ctx, data, w)
	closed, cancel := context.WithCancel(ctx)
	cancel()
	return errors.Join(err, data.Run(closed)) // closes the file
}

// exportData exports the ctx.kv keys of a local embedded database to w.
func exportData(ctx context.Context, data *embedded.Data, w io.Writer) error {
	out, err := embedded.NewLogWriter(w)
	for keys := data.Keys(exportPrefix, "", exportPageSize); err == nil && len(keys) > 0; keys = data.Keys(exportPrefix, keys[len(keys)-1], exportPageSize) {
		page := exportedPage{at: data.Now()}
		for _, key := range keys {
			page.keys = append(page.keys, data.Dump(key))
		}
		err = errors.Join(page.write(out), ctx.Err())
	}
	return err
}

// exportedPage is one page of exported keys. Each key is represented by the commands that recreate
// it.
type exportedPage struct {
	at   time.Time // when the keys were read
	keys [][][]string
	next string // the cursor of the next page; empty after the last
}

// write appends the page's keys to out.
func (e exportedPage) write(out *embedded.LogWriter) error {
	for _, commands := range e.keys {
		if len(commands) == 0 { // deleted or expired since it was listed
			continue
		}
		if err := out.Add(e.at, commands...); err != nil {
			return err
		}
	}
	return nil
}

// pageReader reads pages of keys for an export, with retries. It reduces the page size after each
// failure, because large values on a slow link can exceed the timeout of a call.
type pageReader struct {
	from backend
	now  func() time.Time
	size int
}

// read returns the page that starts at cursor. It retries for up to [exportTimeout] while
// Redis is unreachable.
func (p *pageReader) read(ctx context.Context, cursor string) (exportedPage, error) {
	retry := time.NewTicker(exportRetryInterval)
	defer retry.Stop()
	for deadline := time.Now().Add(exportTimeout); ; {
		page, err := readPage(ctx, p.from, p.now, cursor, p.size)
		if !errors.Is(err, ErrUnavailable) && !errors.Is(err, ErrUnknown) {
			return page, err
		}
		if time.Now().After(deadline) {
			return page, fmt.Errorf("read the key/value store: %w; check Redis with signalbox status, then retry", err)
		}
		p.size = max(1, p.size/4)
		select {
		case <-ctx.Done():
			return page, ctx.Err()
		case <-retry.C:
		}
	}
}

// readPage reads a page of keys in two round trips. It requests each key as a string, a list and a
// hash, because a key's type can change at any time; the requests for the wrong types fail with
// WRONGTYPE.
func readPage(ctx context.Context, from backend, now func() time.Time, cursor string, size int) (exportedPage, error) {
	keys, next, err := from.Keys(ctx, exportPrefix, cursor, size)
	if err != nil || len(keys) == 0 {
		return exportedPage{}, err
	}
	const perKey = 4
	var reads [][]string
	for _, key := range keys {
		reads = append(reads, []string{"GET", key}, []string{"LRANGE", key, "0", "-1"}, []string{"HGETALL", key}, []string{"PTTL", key})
	}
	page := exportedPage{at: now(), next: next}
	replies, err := from.Do(ctx, reads...)
	if err != nil {
		return exportedPage{}, err
	}
	for i, key := range keys {
		page.keys = append(page.keys, restoreCommands(key, page.at, replies[i*perKey:]))
	}
	return page, nil
}

// restoreCommands converts the replies that [readPage] received for one key into the commands that
// recreate the key. It returns nil if the key no longer exists.
func restoreCommands(key string, readAt time.Time, replies []any) [][]string {
	const missing = -2 // the reply of PTTL
	ttl, _ := replies[3].(int64)
	if ttl == missing {
		return nil
	}
	commands := batchedCommands("RPUSH", key, replies[1])
	if text, ok := replies[0].(string); ok {
		commands = [][]string{{"SET", key, text}}
	} else if commands == nil {
		commands = batchedCommands("HSET", key, replies[2])
	}
	if commands != nil && ttl >= 0 {
		commands = append(commands, []string{"PEXPIREAT", key, strconv.FormatInt(readAt.UnixMilli()+ttl, 10)})
	}
	return commands
}

// batchedCommands returns commands with the given name that add the items of an array reply to key,
// in batches. It returns nil if the reply is not an array.
func batchedCommands(name, key string, reply any) (commands [][]string) {
	items, _ := reply.([]any)
	for batch := range slices.Chunk(items, exportArgsPerCommand) {
		command := []string{name, key}
		for _, item := range batch {
			text, _ := item.(string)
			command = append(command, text)
		}
		commands = append(commands, command)
	}
	return commands
}
