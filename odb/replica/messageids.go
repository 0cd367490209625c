package replica

import (
	"context"

	"signalbox.internal/odb/sqldb"
)

// importIDsCommand is the name of the command of [Store.ImportMessageIDs], which format 6 introduced.
const importIDsCommand = "import deduplication IDs"

func applyImportIDs(ctx context.Context, db *sqldb.DB, a list[sqldb.MessageID]) error {
	return db.ImportMessageIDs(ctx, a.All)
}

// ImportMessageIDs replicates [sqldb.DB.ImportMessageIDs].
func (s *Store) ImportMessageIDs(ctx context.Context, ids []sqldb.MessageID) error {
	return s.execMessageCommand(ctx, importIDsCommand, "", list[sqldb.MessageID]{ids})
}

// FindMessageIDs is a linearizable [sqldb.DB.FindMessageIDs].
func (s *Store) FindMessageIDs(ctx context.Context, hashes []string) (map[string]int64, error) {
	return linearizableRead(ctx, s, "read deduplication IDs", "", func(db *sqldb.DB) (map[string]int64, error) { return db.FindMessageIDs(ctx, hashes) })
}
