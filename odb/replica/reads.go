package replica

import (
	"context"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// Revision returns the newest revision; 0 for an empty ODB.
func (s *Store) Revision(ctx context.Context) (int64, error) {
	return linearizableRead(ctx, s, "read revision", "", func(db *sqldb.DB) (int64, error) { return db.Revision(ctx) })
}

// StateAt returns every configuration definition as of a revision.
func (s *Store) StateAt(ctx context.Context, revision int64) (*odb.Snapshot, error) {
	return linearizableRead(ctx, s, "read state", "", func(db *sqldb.DB) (*odb.Snapshot, error) { return db.StateAt(ctx, revision) })
}

// History returns revisions, newest first unless the query says otherwise.
func (s *Store) History(ctx context.Context, q odb.HistoryQuery) ([]odb.Revision, error) {
	return linearizableRead(ctx, s, "read history", "", func(db *sqldb.DB) ([]odb.Revision, error) { return db.History(ctx, q) })
}

// ListPackages returns the packages with the given name, or all packages if name is empty, newest
// first and without their archives.
func (s *Store) ListPackages(ctx context.Context, name string) ([]odb.Package, error) {
	return linearizableRead(ctx, s, "list packages", name, func(db *sqldb.DB) ([]odb.Package, error) { return db.ListPackages(ctx, name) })
}

// MissingPackages returns the hashes for which no package is stored.
func (s *Store) MissingPackages(ctx context.Context, hashes []string) ([]string, error) {
	return linearizableRead(ctx, s, "find missing packages", "", func(db *sqldb.DB) ([]string, error) { return db.MissingPackages(ctx, hashes) })
}

// Account returns an account by name.
func (s *Store) Account(ctx context.Context, name string) (odb.Account, error) {
	c, err := s.readCredentials(ctx, credentialQuery{Op: readAccount, Key: name})
	return c.Account, err
}

// ListAccounts returns all accounts, sorted by name.
func (s *Store) ListAccounts(ctx context.Context) ([]odb.Account, error) {
	c, err := s.readCredentials(ctx, credentialQuery{Op: listAccounts})
	return c.Accounts, err
}

// TokenByHash returns the token with the given hash, even if it has expired.
func (s *Store) TokenByHash(ctx context.Context, hash string) (odb.Token, error) {
	c, err := s.readCredentials(ctx, credentialQuery{Op: readToken, Key: hash})
	return c.Token, err
}

// ListTokens returns all tokens, newest first.
func (s *Store) ListTokens(ctx context.Context) ([]odb.Token, error) {
	c, err := s.readCredentials(ctx, credentialQuery{Op: listTokens})
	return c.Tokens, err
}

// Lockout returns an account's failed sign-ins and whether they have locked the account.
func (s *Store) Lockout(ctx context.Context, account string) (odb.Lockout, error) {
	c, err := s.readCredentials(ctx, credentialQuery{Op: readLockout, Key: account})
	return c.Lockout, err
}

// ListLockouts returns the lockout state of each account with failed sign-ins, sorted by account
// name.
func (s *Store) ListLockouts(ctx context.Context) ([]odb.Lockout, error) {
	c, err := s.readCredentials(ctx, credentialQuery{Op: listLockouts})
	return c.Lockouts, err
}

// ListAudit returns the audit log entries that match q, newest first.
func (s *Store) ListAudit(ctx context.Context, q odb.AuditQuery) ([]odb.AuditEntry, error) {
	return linearizableRead(ctx, s, "read the audit log", "", func(db *sqldb.DB) ([]odb.AuditEntry, error) { return db.ListAudit(ctx, q) })
}

// AuditHead returns the sequence number and hash of the newest audit log entry.
func (s *Store) AuditHead(ctx context.Context) (odb.AuditHead, error) {
	return linearizableRead(ctx, s, "read the audit log", "", func(db *sqldb.DB) (odb.AuditHead, error) { return db.AuditHead(ctx) })
}

// Mark returns the named cluster metadata entry, such as the time of the last backup.
func (s *Store) Mark(ctx context.Context, name string) (odb.Mark, error) {
	return linearizableRead(ctx, s, "read mark", name, func(db *sqldb.DB) (odb.Mark, error) { return db.Mark(ctx, name) })
}

// ListJoinTokens returns all stored join tokens, newest first.
func (s *Store) ListJoinTokens(ctx context.Context) ([]odb.JoinToken, error) {
	return linearizableRead(ctx, s, "list join tokens", "", func(db *sqldb.DB) ([]odb.JoinToken, error) { return db.ListJoinTokens(ctx) })
}

// JoinRequestOf returns a node's unexpired join request.
func (s *Store) JoinRequestOf(ctx context.Context, id string) (odb.JoinRequest, error) {
	return linearizableRead(ctx, s, "read join request", id, func(db *sqldb.DB) (odb.JoinRequest, error) { return db.JoinRequestOf(ctx, id) })
}

// ListJoinRequests returns all unexpired join requests, newest first.
func (s *Store) ListJoinRequests(ctx context.Context) ([]odb.JoinRequest, error) {
	return linearizableRead(ctx, s, "list join requests", "", func(db *sqldb.DB) ([]odb.JoinRequest, error) { return db.ListJoinRequests(ctx) })
}

// RunByID returns the job run with the given ID.
func (s *Store) RunByID(ctx context.Context, id string) (odb.Run, error) {
	return linearizableRead(ctx, s, "get run", id, func(db *sqldb.DB) (odb.Run, error) { return db.RunByID(ctx, id) })
}

// ListRuns returns the job runs that match q, ordered by their planned time.
func (s *Store) ListRuns(ctx context.Context, q odb.RunQuery) ([]odb.Run, error) {
	return linearizableRead(ctx, s, "list runs", "", func(db *sqldb.DB) ([]odb.Run, error) { return db.ListRuns(ctx, q) })
}

// Progress returns how far the scheduler has processed the job schedule.
func (s *Store) Progress(ctx context.Context) (odb.Progress, error) {
	return linearizableRead(ctx, s, "read schedule", "", func(db *sqldb.DB) (odb.Progress, error) { return db.Progress(ctx) })
}

// JobStates returns the stored scheduling states of jobs, such as whether a job is paused. Jobs
// without a stored state are omitted.
func (s *Store) JobStates(ctx context.Context) ([]odb.JobState, error) {
	return linearizableRead(ctx, s, "list job states", "", func(db *sqldb.DB) ([]odb.JobState, error) { return db.JobStates(ctx) })
}

// Load returns every definition at the newest revision. If this release cannot read some
// definitions, Load returns the snapshot together with an Invalid error.
func (s *Store) Load(ctx context.Context) (*odb.Snapshot, error) {
	return linearizableRead(ctx, s, "load definitions", "", func(db *sqldb.DB) (*odb.Snapshot, error) { return db.Load(ctx) })
}

// ReadAudit returns up to limit audit log entries whose sequence number is greater than afterSeq,
// oldest first.
func (s *Store) ReadAudit(ctx context.Context, afterSeq int64, limit int) ([]odb.AuditEntry, error) {
	return linearizableRead(ctx, s, "read the audit log", "", func(db *sqldb.DB) ([]odb.AuditEntry, error) { return db.ReadAudit(ctx, afterSeq, limit) })
}

// LogStarts returns the positions at which the change log and the audit log start, now that their oldest
// entries may have been deleted.
func (s *Store) LogStarts(ctx context.Context) (changes, audit odb.LogStart, err error) {
	both, err := linearizableRead(ctx, s, "read log start positions", "", func(db *sqldb.DB) (both [2]odb.LogStart, err error) {
		both[0], both[1], err = db.LogStarts(ctx)
		return both, err
	})
	return both[0], both[1], err
}

// Storage reports what is stored and what a retention cleanup ([Store.Free]) would remove with the same
// arguments. The file sizes are those of this replica.
func (s *Store) Storage(ctx context.Context, retention odb.Retention, oldestActiveRevision int64) (odb.Storage, error) {
	return linearizableRead(ctx, s, "read storage usage", "", func(db *sqldb.DB) (odb.Storage, error) { return db.Storage(ctx, retention, oldestActiveRevision) })
}
