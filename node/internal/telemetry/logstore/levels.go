package logstore

import (
	"context"
	"log/slog"
	"sync/atomic"

	"signalbox.internal/odb"
)

// defaultDiskLimit applies until the configuration is loaded.
const defaultDiskLimit = 64 << 20

// inheritLevel is the log level of a component that has no level of its own and uses the node's level.
const inheritLevel = int64(-1 << 62)

// Apply loads the component levels and the disk limit from the configuration.
func (s *Store) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	configured, limit := map[string]string{}, int64(defaultDiskLimit)
	for _, m := range odb.Each[*odb.MonitoringSpec](snap) {
		configured, limit = m.S.Logs.Levels, int64(m.S.Logs.Size)
	}
	s.disk.limit.Store(limit)
	for component := range configured {
		s.levelVar(component)
	}
	s.levels.Range(func(component, level any) bool {
		next := inheritLevel
		if name := configured[component.(string)]; name != "" { //nolint:revive // the map holds no other type
			var l slog.Level
			_ = l.UnmarshalText([]byte(name)) // already validated
			next = int64(l)
		}
		level.(*atomic.Int64).Store(next) //nolint:revive // the map holds no other type
		return true
	})
	return nil
}

// levelVar returns the variable that holds a component's level, creating it if necessary.
func (s *Store) levelVar(component string) *atomic.Int64 {
	if l, ok := s.levels.Load(component); ok {
		return l.(*atomic.Int64) //nolint:revive // the map holds no other type
	}
	created := new(atomic.Int64)
	created.Store(inheritLevel)
	l, _ := s.levels.LoadOrStore(component, created)
	return l.(*atomic.Int64) //nolint:revive // the map holds no other type
}
