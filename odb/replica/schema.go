package replica

import (
	"context"
	"os"
	"slices"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// Plan tells at which schema the replica of a folder is, and which migrations this program
// would make of it, whether or not a node runs there.
func Plan(ctx context.Context, folder string) (schema int, steps []string, err error) {
	files, err := matching(folder, stateFiles+".sqlite")
	if err != nil || len(files) == 0 {
		return 0, nil, odb.Errorf(odb.NotFound, "plan migrations", folder, "the directory contains no replica")
	}
	newest := slices.MaxFunc(files, func(a, b string) int { return changed(a).Compare(changed(b)) })
	schema, steps, err = sqldb.PlanReplica(ctx, newest)
	if schema == 0 { // a new replica whose tables are not on disk yet has nothing to migrate
		steps = nil
	}
	return schema, steps, err
}

func changed(file string) time.Time {
	info, err := os.Stat(file)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// mayChange refuses a state whose tables this program would have to change while the program
// before it may come back.
func (m *machine) mayChange(ctx context.Context, path string) error {
	if m.asItIs == nil || !m.asItIs() {
		return nil
	}
	if _, err := os.Stat(path); err != nil {
		return nil //nolint:nilerr // it is made anew, whatever it was
	}
	_, steps, err := sqldb.PlanReplica(ctx, path)
	if err == nil && len(steps) > 0 {
		err = odb.Errorf(odb.Unavailable, "open replica", path, "its schema will be migrated after the previous process has exited")
	}
	return err
}
