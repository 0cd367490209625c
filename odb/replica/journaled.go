package replica

import (
	"context"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

var _ odb.Journals = (*Store)(nil)

// journaledCommand is the name of the command of [Store.ApplyJournaled], which format 4 introduced.
const journaledCommand = "apply journaled"

// journaledSet holds the arguments of that command.
type journaledSet struct {
	Set   odb.ChangeSet
	Write odb.JournalWrite
}

func applyJournaled(ctx context.Context, db *sqldb.DB, a journaledSet) (odb.Revision, error) {
	return db.ApplyJournaled(ctx, a.Set, a.Write)
}

// ApplyJournaled implements [odb.Journals].
func (s *Store) ApplyJournaled(ctx context.Context, set odb.ChangeSet, write odb.JournalWrite) (odb.Revision, error) {
	return submit[odb.Revision](ctx, s, journaledCommand, "", journaledSet{set, write})
}
