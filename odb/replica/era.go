package replica

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// era tells a group that went on with one replica, see [Store.Alone], from what it was
// before: of two the later one counts. Members speak raft only with those of their own era,
// so that lost ones which return cannot outvote the group that went on without them.
type era struct {
	Number uint64 // how often a replica went on alone
	Mark   uint64 // made at random: two may have done so at the same time
}

// What the journal keeps besides raft's own values.
const (
	eraName   = "era"
	aloneName = "alone" // an address: what Alone began is not finished yet
)

const eraSize = 16

func (e era) bytes() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, e.Number), e.Mark)
}

func eraOf(b []byte) era {
	if len(b) != eraSize {
		return era{}
	}
	return era{binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])}
}

func (e era) next() era {
	var mark [8]byte
	_, _ = rand.Read(mark[:]) // it never fails
	return era{e.Number + 1, binary.BigEndian.Uint64(mark[:])}
}

// outlived stops a replica whose group went on without it.
type outlived struct{ by era }

func (o *outlived) Error() string {
	return "the group continued without this replica, which is resynchronizing from the others"
}

// greeting is what a connection of raft begins with.
func (l *life) greeting() []byte {
	l.admitting.Lock()
	defer l.admitting.Unlock()
	return l.era.bytes()
}

// admit reads the greeting of a member and reports whether it may speak raft with this
// one. A replica without anything of its own joins any era; one of an earlier era stops, to
// begin anew in the later one.
func (l *life) admit(conn io.Reader) bool {
	var b [eraSize]byte
	if _, err := io.ReadFull(conn, b[:]); err != nil {
		return false
	}
	theirs := eraOf(b[:])
	l.admitting.Lock()
	defer l.admitting.Unlock()
	if theirs == l.era {
		return true
	}
	if theirs.Number <= l.era.Number {
		return false
	}
	fresh, err := l.fresh()
	switch {
	case err != nil:
		return false
	case !fresh:
		l.brake.stop(&outlived{theirs})
		return false
	}
	_ = l.journal.Set([]byte(eraName), theirs.bytes()) // its failure stops the replica
	l.era = theirs
	return l.brake.stopped() == nil
}

// fresh reports whether the replica has never been a member of a group.
func (l *life) fresh() (bool, error) {
	last, err := l.journal.LastIndex()
	if err != nil || last > 0 {
		return false, err
	}
	all, err := l.snapshots.List()
	return len(all) == 0, err
}

// givenUp is the file that has the ODB of a replica as it was when its group had gone on
// without it.
const givenUp = "given-up.sqlite"

// forget makes a replica that was outlived a new one. It is called before anything but the
// journal is open. What is done half is done again, since the others go on to ask.
func (s *Store) forget(j *journal) error {
	if s.successor == (era{}) {
		return nil
	}
	name, err := j.Get([]byte(stateName))
	if err == nil {
		err = os.RemoveAll(filepath.Join(s.cfg.Folder, snapshotFolder))
	}
	if err != nil {
		return err
	}
	old := filepath.Join(s.cfg.Folder, stateFile(name))
	s.openings = s.openings.anew(0) // the past that others know is not that of the new copy
	if err := j.write("reset the log", func() error {
		if err := errors.Join(j.run(`DELETE FROM entry`, nil), j.run(`DELETE FROM value WHERE name NOT LIKE 'member %'`, nil)); err != nil {
			return err
		}
		next := fmt.Sprintf("state-%d.sqlite", time.Now().UnixNano())
		return errors.Join(j.put(stateName, []byte(next)), j.put(eraName, s.successor.bytes()), j.put(openingsName, encode(s.openings)), j.bounds())
	}); err != nil {
		return err
	}
	s.successor = era{}
	kept := filepath.Join(s.cfg.Folder, givenUp)
	for _, part := range []string{"-wal", ""} {
		err := os.Remove(kept + part)
		if err == nil || errors.Is(err, os.ErrNotExist) {
			err = os.Rename(old+part, kept+part)
		}
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return nil
}

// finishAlone does what Alone wants, also when a power cut came between.
func (l *life) finishAlone() error {
	address, err := l.journal.Get([]byte(aloneName))
	if err != nil || len(address) == 0 {
		return err
	}
	self := raft.Server{ID: l.config.LocalID, Address: raft.ServerAddress(address)}
	last, err := l.journal.LastIndex()
	if err != nil {
		return err
	}
	err = raft.RecoverCluster(l.config, endOfLog{l.machine, last}, raftLog{l.journal}, l.journal, l.snapshots, l.transport, raft.Configuration{Servers: []raft.Server{self}})
	next := l.era.next()
	return errors.Join(err, l.journal.write("create a single-member group", func() error {
		if err == nil {
			err = l.journal.put(eraName, next.bytes())
			l.era = next
		}
		return errors.Join(err, l.journal.run(`DELETE FROM value WHERE name IN (?, ?)`, nil, aloneName, quietName))
	}))
}

// endOfLog is a machine that is at the end of a log before its state is saved in the place
// of that log: the last entries may be none for it, and would be looked for in vain.
type endOfLog struct {
	*machine
	last uint64
}

// Snapshot implements [raft.FSM].
func (e endOfLog) Snapshot() (raft.FSMSnapshot, error) {
	if e.last > e.reached {
		e.ApplyBatch([]*raft.Log{{Index: e.last, Type: raft.LogConfiguration}})
	}
	if err := e.advanceFences(context.Background()); err != nil {
		return nil, err
	}
	return e.machine.Snapshot()
}

// keepCopy copies the files of a replica, but for packages, into a new folder. Nothing may
// write to them meanwhile.
func keepCopy(from, to string) error {
	if err := os.Mkdir(to, 0o700); err != nil {
		return err
	}
	return filepath.WalkDir(from, func(path string, d os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name, err := filepath.Rel(from, path)
		switch {
		case err != nil || name == ".":
			return err
		case d.IsDir() && (name == "packages" || strings.HasPrefix(name, damagedPrefix)):
			return filepath.SkipDir
		case d.IsDir():
			return os.Mkdir(filepath.Join(to, name), 0o700)
		case strings.HasSuffix(name, "-shm"):
			return nil
		}
		return copyFile(path, filepath.Join(to, name))
	})
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close() //nolint:errcheck // it was read
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Sync(), out.Close())
}
