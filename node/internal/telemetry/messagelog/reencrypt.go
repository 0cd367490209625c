package messagelog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/security"
)

const (
	reencryptPath = "/messages/reencrypt"

	// reencryptTimeout is how long [Log.ReencryptFailures] waits for other nodes.
	reencryptTimeout = 30 * time.Second
	// reencryptBatchSize limits the attempts that one task of the writer goroutine reads.
	reencryptBatchSize = 2000
)

// reencryptRequest names the key that must be a node's primary key.
type reencryptRequest struct {
	Key string `json:"key"`
}

// ReencryptFailures runs [Log.ReencryptLocalFailures] on all nodes. It fails if a node cannot do that, or if its
// primary key is not the given one. Nodes that do not respond are skipped: each re-encrypts its failures when it
// is told to delete a key, and retains the key until then.
func (l *Log) ReencryptFailures(ctx context.Context, primary string) error {
	request := reencryptRequest{primary}
	peerCtx, cancel := context.WithTimeout(ctx, reencryptTimeout)
	defer cancel()
	local := func(context.Context) (struct{}, error) { return l.localReencrypt(ctx, request) }
	for _, r := range peer.AskAll(peerCtx, l.cfg.Nodes, reencryptPath, request, local) {
		rejection, responded := errors.AsType[*peer.Refusal](r.Err)
		switch {
		case r.Err == nil:
		case r.Node.Local:
			return fmt.Errorf("node %s: %w", r.Node.Name, r.Err)
		case responded:
			return fmt.Errorf("node %s: %s", r.Node.Name, rejection.Reason)
		default:
			l.cfg.Log.WarnContext(ctx, "node did not confirm the re-encryption of its failed messages; it retains the old keys while it needs them", "name", r.Node.Name, "error", r.Err)
		}
	}
	return nil
}

func (l *Log) localReencrypt(ctx context.Context, request reencryptRequest) (struct{}, error) {
	if l.cfg.Cipher.Primary() != request.Key {
		return struct{}{}, fmt.Errorf("its primary key is not %s; rotate the keys again (signalbox secrets rotate)", request.Key)
	}
	return struct{}{}, l.ReencryptLocalFailures(ctx)
}

// ReencryptLocalFailures encrypts the content of this node's failed attempts with the primary key, so that they
// can be resent after the other keys are deleted. It includes resolved messages, because their state can depend
// on an unavailable node. Queued records need nothing: they are encrypted when they are written.
func (l *Log) ReencryptLocalFailures(ctx context.Context) error {
	var primary string
	var paths []string
	err := l.runOnWriter(ctx, func() error { // after any write that still uses an old key
		l.reencryptKeySecret()
		if primary = l.cfg.Cipher.Primary(); primary != l.store.reencryptedWith {
			paths = l.store.actionPaths()
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, path := range paths {
		for after, more := int64(0), true; more; {
			err := l.runOnWriter(ctx, func() (err error) {
				after, more, err = l.reencryptBatch(path, after)
				return err
			})
			if err != nil {
				return fmt.Errorf("re-encrypt %s: %w", filepath.Base(path), err)
			}
		}
	}
	return l.runOnWriter(ctx, func() error {
		l.store.reencryptedWith = primary
		return nil
	})
}

// encryptedRow holds the columns of an attempt that contain ciphertexts.
type encryptedRow struct {
	id                          int64
	cid, summary, input, output string
}

// reencryptBatch re-encrypts the next failed attempts of a segment whose IDs are above after. It returns the last
// ID that it has read, and whether more may follow. It runs on the writer goroutine.
func (l *Log) reencryptBatch(path string, after int64) (last int64, more bool, err error) {
	i := slices.IndexFunc(l.store.segments, func(f *segment) bool { return f.path == path })
	if i < 0 || isRemoved(path) {
		return 0, false, nil
	}
	rows, err := readFailedRows(path, after)
	if err != nil || len(rows) == 0 {
		return 0, false, err
	}
	var changed []encryptedRow
	for _, row := range rows {
		next, err := l.reencryptRow(row)
		if err != nil {
			return 0, false, err
		}
		if next != row {
			changed = append(changed, next)
		}
	}
	return rows[len(rows)-1].id, true, l.store.update(l.store.segments[i], changed)
}

// readFailedRows reads one batch of a segment's unsuccessful attempts whose IDs are above after.
func readFailedRows(path string, after int64) (rows []encryptedRow, err error) {
	c, err := openReadOnly(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = c.Close() }() // read-only
	s, _, err := c.Prepare(`SELECT m.id, m.cid, s.doc, coalesce(c.input, ''), coalesce(c.output, '')
FROM message m JOIN summary s ON s.id = m.id LEFT JOIN content c ON c.id = m.id WHERE m.id > ? AND m.kind & ? != ? ORDER BY m.id`)
	if err != nil {
		return nil, err
	}
	defer func() { _ = s.Close() }()
	if err := errors.Join(s.BindInt64(1, after), s.BindInt64(2, kindOutcomeMask), s.BindInt64(3, outcomeDone)); err != nil {
		return nil, err
	}
	for size := 0; len(rows) < reencryptBatchSize && size < maxBatchBytes && s.Step(); {
		row := encryptedRow{id: s.ColumnInt64(0), cid: s.ColumnText(1), summary: s.ColumnText(2), input: s.ColumnText(3), output: s.ColumnText(4)}
		rows, size = append(rows, row), size+len(row.summary)+len(row.input)+len(row.output)
	}
	return rows, s.Err()
}

// reencryptRow returns a row whose ciphertexts use the primary key, except those that cannot be decrypted. It
// replaces them in the summary's text, which preserves the fields of other releases.
func (l *Log) reencryptRow(row encryptedRow) (encryptedRow, error) {
	var s summary
	if err := json.Unmarshal([]byte(row.summary), &s); err != nil {
		return row, err
	}
	for _, part := range []struct {
		name, ciphertext string
		column           *string
	}{
		{"input", row.input, &row.input},
		{"output", row.output, &row.output},
		{"context", s.Context, &row.summary},
		{"original", s.Correction.Original, &row.summary},
		{"edited", s.Correction.Edited, &row.summary},
	} {
		if security.SealedBy("sealed:"+part.ciphertext) == l.cfg.Cipher.Primary() {
			continue
		}
		plain := l.decrypt(part.ciphertext, row.cid, part.name)
		if plain == nil {
			continue
		}
		next, err := l.cfg.Cipher.Seal(plain, associatedData(row.cid, part.name))
		if err != nil {
			return row, err
		}
		*part.column = strings.ReplaceAll(*part.column, part.ciphertext, next)
	}
	return row, nil
}

// update replaces rows of a segment. It reopens a finished segment in WAL mode, because read-only connections
// cannot recover a rollback journal after a crash.
func (s *store) update(f *segment, rows []encryptedRow) (err error) {
	if len(rows) == 0 {
		return nil
	}
	if err := s.checkSpace(); err != nil {
		return err
	}
	if f.writer == nil {
		if f.writer, err = openWriter(f.path, f.tier, f.size); err != nil {
			return err
		}
		defer s.finish(f)
	}
	return f.writer.update(rows)
}

// update replaces rows atomically. Unlike other writes it waits for the disk, because the old keys are deleted next.
func (w *writer) update(rows []encryptedRow) (err error) {
	summaries, _, err := w.conn.Prepare("UPDATE summary SET doc = ? WHERE id = ?")
	if err != nil {
		return err
	}
	defer func() { _ = summaries.Close() }() // Close repeats the error of Exec
	contents, _, err := w.conn.Prepare("UPDATE content SET input = ?, output = ? WHERE id = ?")
	if err != nil {
		return err
	}
	defer func() { _ = contents.Close() }()
	if err := w.conn.Exec("PRAGMA synchronous = full"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, w.conn.Exec("PRAGMA synchronous = normal")) }()
	return w.inTransaction(func() error {
		for _, row := range rows {
			if err := errors.Join(execStmt(summaries, row.summary, row.id), execStmt(contents, row.input, row.output, row.id)); err != nil {
				return err
			}
		}
		return nil
	})
}
