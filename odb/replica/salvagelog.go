package replica

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"math"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb/internal/sqlitefile"
)

// The root pages that [logStoreSchema] creates, for a log whose first page is damaged.
const (
	entryRoot = 2
	valueRoot = 3
)

// damagedLog reads what remains of a Raft log without changing it.
type damagedLog struct {
	file *sqlitefile.File // nil if it is missing
	root uint32
	loss sqlitefile.Loss

	values      map[string][]byte
	first, last uint64 // of the last run of consecutive entries; 0 if there is none
	term        uint64
	servers     []raft.Server // the newest membership
	serversAt   uint64
}

func openDamagedLog(path string) (*damagedLog, error) {
	unknownEnd := sqlitefile.Loss{Any: true, Last: math.MaxInt64}
	file, err := sqlitefile.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return &damagedLog{loss: unknownEnd}, nil
	} else if err != nil {
		return nil, err
	}
	roots, _ := file.Schema()
	l := &damagedLog{file: file, root: cmp.Or(roots["entry"], entryRoot), values: map[string][]byte{}}
	_, _ = file.Index(cmp.Or(roots["value"], valueRoot), func(row sqlitefile.Row) error { // every value has a default
		name, _ := row.Values[0].(string)
		value, _ := row.Values[len(row.Values)-1].([]byte)
		l.values[name] = bytes.Clone(value)
		return nil
	})
	l.loss, err = l.entries(0, l.survey)
	if file.BrokenWAL() {
		l.loss = unknownEnd
	}
	return l, err
}

func (l *damagedLog) close() {
	if l.file != nil {
		l.file.Close()
	}
}

func (l *damagedLog) survey(entry raft.Log, _ command) (err error) {
	defer func() {
		if recover() != nil { // raft panics on an invalid configuration
			err = sqlitefile.ErrInvalidRow
		}
	}()
	if entry.Type == raft.LogConfiguration {
		l.servers, l.serversAt = raft.DecodeConfiguration(entry.Data).Servers, entry.Index
	}
	if l.first == 0 || entry.Index != l.last+1 {
		l.first = entry.Index
	}
	l.last, l.term = entry.Index, max(l.term, entry.Term)
	return nil
}

// completeAfter reports whether every entry after an index is readable.
func (l *damagedLog) completeAfter(index uint64) bool {
	return l.first <= index+1 && uint64(l.loss.Last) <= index
}

// entries visits the readable entries after an index, in order.
func (l *damagedLog) entries(after uint64, visit func(raft.Log, command) error) (sqlitefile.Loss, error) {
	if l.file == nil {
		return l.loss, nil
	}
	return l.file.Table(l.root, func(row sqlitefile.Row) error {
		if len(row.Values) != 6 || row.Blank {
			return sqlitefile.ErrInvalidRow
		}
		if row.ID <= int64(after) {
			return nil
		}
		term, hasTerm := row.Values[1].(int64)
		kind, hasKind := row.Values[2].(int64)
		data, _ := row.Values[4].([]byte)
		entry := raft.Log{Index: uint64(row.ID), Term: uint64(term), Type: raft.LogType(kind), Data: data}
		var c command
		if !hasTerm || !hasKind || entry.Type == raft.LogCommand && decode(data, &c) != nil {
			return sqlitefile.ErrInvalidRow
		}
		return visit(entry, c)
	})
}

// commands is [damagedLog.entries] for the entries that change the state.
func (l *damagedLog) commands(after uint64, visit func(index uint64, c command, data []byte) error) error {
	_, err := l.entries(after, func(entry raft.Log, c command) error {
		if entry.Type != raft.LogCommand {
			return nil
		}
		return visit(entry.Index, c, entry.Data)
	})
	return err
}
