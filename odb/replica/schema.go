package replica

import (
	"context"
	"os"
	"slices"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// Plan returns the schema version of the replica in a folder and the migrations that this release must
// apply before it can use the replica. The replica may be running.
func Plan(ctx context.Context, folder string) (version int, migrations []string, err error) {
	files, err := globIn(folder, stateFilePattern+".sqlite")
	if err != nil || len(files) == 0 {
		return 0, nil, odb.Errorf(odb.NotFound, "plan migrations", folder, "the directory contains no replica")
	}
	newest := slices.MaxFunc(files, func(a, b string) int { return modTime(a).Compare(modTime(b)) })
	version, migrations, err = sqldb.PlanReplica(ctx, newest)
	if version == 0 { // a new replica whose tables are not on disk yet has nothing to migrate
		migrations = nil
	}
	return version, migrations, err
}

// modTime returns a file's modification time, or the zero time on error.
func modTime(file string) time.Time {
	info, err := os.Stat(file)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// checkMigrationAllowed returns an error if the state database at path needs a schema migration
// while a fallback to the previous binary is still possible.
func (f *fsm) checkMigrationAllowed(ctx context.Context, path string) error {
	if f.noMigrate == nil || !f.noMigrate() {
		return nil
	}
	if _, err := os.Stat(path); err != nil {
		return nil // a new state needs no migration
	}
	_, steps, err := sqldb.PlanReplica(ctx, path)
	if err == nil && len(steps) > 0 {
		err = odb.Errorf(odb.Unavailable, "open replica", path, "its schema will be migrated after the previous process has exited")
	}
	return err
}
