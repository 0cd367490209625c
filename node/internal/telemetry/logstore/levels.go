package logstore

import (
	"context"
	"log/slog"
	"sync/atomic"

	"signalbox.internal/odb"
)

// defaultRoom is what the log may take on the disk before the configuration is known.
const defaultRoom = 64 << 20

// own is the level of a component that goes by the node's own.
const own = int64(-1 << 62)

// Apply takes the levels and the room on the disk that the configuration has.
func (b *Book) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	want, room := map[string]string{}, int64(defaultRoom)
	for _, m := range odb.Each[*odb.MonitoringSpec](snap) {
		want, room = m.S.Logs.Levels, int64(m.S.Logs.Size)
	}
	b.shelf.room.Store(room)
	for component := range want {
		b.levelOf(component)
	}
	b.levels.Range(func(component, level any) bool {
		next := own
		if name := want[component.(string)]; name != "" { //nolint:revive // nothing else is in it
			var l slog.Level
			_ = l.UnmarshalText([]byte(name)) // the configuration was checked
			next = int64(l)
		}
		level.(*atomic.Int64).Store(next) //nolint:revive // nothing else is in it
		return true
	})
	return nil
}

// levelOf returns where the level of a component stands.
func (b *Book) levelOf(component string) *atomic.Int64 {
	if l, ok := b.levels.Load(component); ok {
		return l.(*atomic.Int64) //nolint:revive // nothing else is in it
	}
	fresh := new(atomic.Int64)
	fresh.Store(own)
	l, _ := b.levels.LoadOrStore(component, fresh)
	return l.(*atomic.Int64) //nolint:revive // nothing else is in it
}
