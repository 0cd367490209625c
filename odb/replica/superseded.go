package replica

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
)

// retainKey, in the log store, holds "OLD NEW" until a superseded state file has been renamed.
const retainKey = "retain"

// supersededName returns the name under which the state of an epoch is retained.
func supersededName(e epoch, now time.Time) string {
	return fmt.Sprintf("given-up-%s-%x.sqlite", now.UTC().Format("20060102T150405.000Z"), e.Mark)
}

// Superseded returns the paths of the databases that this replica gave up for a later epoch.
func (s *Store) Superseded() []string {
	all, _ := globIn(s.cfg.Folder, "given-up-*.sqlite") //nolint:errcheck // the pattern is valid
	return all
}

// EpochOf returns the hexadecimal ID of the last epoch of the superseded database at path.
func EpochOf(path string) string {
	return strings.TrimSuffix(path[strings.LastIndex(path, "-")+1:], ".sqlite")
}

// applyWholeLog completes a superseded state. After a crash, acknowledged writes may be only in the log.
func (s *Store) applyWholeLog(ctx context.Context, ls *logStore) error {
	index, err := ls.LastIndex()
	if err != nil || index == 0 {
		return err
	}
	var last raft.Log
	if err := ls.GetLog(index, &last); err != nil {
		return err
	}
	f := &fsm{folder: s.cfg.Folder, logStore: ls, stopper: newStopper(func() {}), clock: s.clock.now, commands: s.commands, maxFormat: s.cfg.format, noMigrate: s.cfg.AsItIs, log: s.log}
	if err := openFSM(ctx, f, false); err != nil {
		return err
	}
	_, err = f.tryCatchUp(point{Position: index, Term: last.Term}) //nolint:contextcheck // a replay must not be canceled
	return errors.Join(err, f.close())                             //nolint:contextcheck // closing has no context
}

// retainSuperseded performs the rename under [retainKey], if there is one.
func (s *Store) retainSuperseded(ls *logStore) error {
	names, err := ls.Get([]byte(retainKey))
	from, to, pending := strings.Cut(string(names), " ")
	if err != nil || !pending {
		return err
	}
	for _, part := range []string{"-wal", ""} {
		if err := hostfs.Rename(filepath.Join(s.cfg.Folder, from+part), filepath.Join(s.cfg.Folder, to+part)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	s.log.Warn("retained the superseded ODB replica", "path", filepath.Join(s.cfg.Folder, to))
	return ls.write("retain the superseded state", func() error { return ls.run(`DELETE FROM value WHERE name = ?`, nil, retainKey) })
}

// ForkPoint describes which messages of a channel the survivor of a forced recovery had received.
type ForkPoint struct {
	LastSeq    int64     `json:"seq"`       // see [odb.QueueState]
	Published  int64     `json:"published"` // numbers the delayed messages
	LastLetter time.Time `json:"letter"`    // of the newest dead letter
	Backlog    int64     `json:"backlog"`   // undelivered messages, including delayed ones

	At time.Time `json:"at,omitzero"` // only for the channel "": the time of the last common operation
}

func forkMark(epochID, channel string) string {
	return fmt.Sprintf("fork_%.10x", sha256.Sum256([]byte(epochID+" "+channel)))
}

// ForkMarks returns the marks, by name, that [ReadForkPoint] needs. Call it before [Store.Alone], and store
// the marks afterwards.
func (s *Store) ForkMarks(ctx context.Context) (map[string]string, error) {
	inst, err := s.acquire()
	if err != nil {
		return nil, err
	}
	defer inst.release()
	inst.fsm.dbMu.RLock()
	defer inst.fsm.dbMu.RUnlock()
	queues, queueErr := inst.fsm.db.QueueStates(ctx)
	letters, err := inst.fsm.db.CountDeadLetters(ctx)
	at, timeErr := inst.fsm.db.LastReplayed(ctx)
	points := map[string]ForkPoint{"": {At: at}}
	for channel := range letters {
		points[channel] = ForkPoint{}
	}
	for _, q := range queues {
		points[q.Queue] = ForkPoint{LastSeq: q.LastSeq, Published: q.Published, Backlog: q.Messages + q.Delayed}
	}
	marks := map[string]string{}
	for channel, p := range points {
		newest, listErr := inst.fsm.db.ListDeadLetters(ctx, odb.DeadLetterQuery{Channel: channel, Limit: 1})
		if len(newest) > 0 {
			p.LastLetter = newest[0].At
		}
		value, encodeErr := json.Marshal(p)
		err = errors.Join(err, listErr, encodeErr)
		marks[forkMark(fmt.Sprintf("%x", decodeEpoch(inst.epochHeader()).Mark), channel)] = string(value)
	}
	return marks, errors.Join(queueErr, timeErr, err)
}

// ReadForkPoint returns where a channel of the superseded database at path forked from the current one. If that
// was not recorded, it returns the zero value, which precedes all messages.
func ReadForkPoint(ctx context.Context, current odb.Marks, path, channel string) (p ForkPoint, err error) {
	m, err := current.Mark(ctx, forkMark(EpochOf(path), channel))
	if odb.KindOf(err) == odb.NotFound {
		return p, nil
	}
	if err == nil {
		err = json.Unmarshal([]byte(m.Value), &p)
	}
	return p, err
}
