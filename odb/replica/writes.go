package replica

import (
	"context"
	"encoding/json"
	"math"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// exec is [submit] for a request without a result.
func (s *Store) exec(ctx context.Context, name, key string, args any) error {
	_, err := submit[done](ctx, s, name, key, args)
	return err
}

// Apply atomically commits a change set as one revision.
func (s *Store) Apply(ctx context.Context, set odb.ChangeSet) (odb.Revision, error) {
	return submit[odb.Revision](ctx, s, "apply", "", set)
}

// Rewrite replaces the stored specs of definitions with the results of rewrite, both in the current definitions
// and in the history since fromRevision. It computes the replacements on this replica, and starts over if the
// ODB changes before they are committed.
func (s *Store) Rewrite(ctx context.Context, fromRevision int64, rewrite odb.SpecRewriter) (odb.Rewritten, error) {
	const attempts = 10
	for n := 1; ; n++ {
		r, err := s.planRewrite(ctx, fromRevision, rewrite)
		if err != nil {
			return odb.Rewritten{}, err
		}
		done, err := submit[odb.Rewritten](ctx, s, "rewrite", "", r)
		if err == nil || odb.KindOf(err) != odb.Conflict || n == attempts {
			return done, err
		}
	}
}

// planRewrite calls rewrite for each distinct spec in the current definitions and in the history
// since fromRevision, and returns the replacements.
func (s *Store) planRewrite(ctx context.Context, fromRevision int64, rewrite odb.SpecRewriter) (rewriting, error) {
	r := rewriting{From: fromRevision}
	known := map[place]bool{}
	see := func(kind, name string, spec json.RawMessage) error {
		p := place{kind, name, string(spec)}
		if spec == nil || known[p] {
			return nil
		}
		known[p] = true
		to, err := rewrite(kind, name, spec)
		if err == nil && to != nil && string(to) != p.Spec {
			r.Places, r.Specs = append(r.Places, p), append(r.Specs, string(to))
		}
		return err
	}
	snap, err := s.Load(ctx)
	if snap == nil {
		return r, err
	}
	r.Revision = snap.Revision()
	for d := range snap.All() {
		if err := see(d.Kind, d.Name, d.Spec); err != nil {
			return r, odb.Errorf(odb.KindOf(err), "rewrite specs", d.Key(), "%w", err)
		}
	}
	for after := fromRevision - 1; ; {
		page, err := s.History(ctx, odb.HistoryQuery{After: after, Before: math.MaxInt64, Limit: 200, Oldest: true})
		if err != nil || len(page) == 0 {
			return r, err
		}
		after = page[len(page)-1].Revision
		for _, rev := range page {
			for _, c := range rev.Changes {
				before := c.Name
				if c.OldName != "" {
					before = c.OldName
				}
				if err := see(c.Kind, before, c.Before); err != nil {
					return r, odb.Errorf(odb.KindOf(err), "rewrite specs", before, "%w", err)
				}
				if err := see(c.Kind, c.Name, c.After); err != nil {
					return r, odb.Errorf(odb.KindOf(err), "rewrite specs", c.Name, "%w", err)
				}
			}
		}
	}
}

// CreateAccount adds an account.
func (s *Store) CreateAccount(ctx context.Context, a odb.Account) error {
	return s.exec(ctx, "create account", a.Name, a)
}

// UpdateAccount replaces an account's role, password and disabled flag.
func (s *Store) UpdateAccount(ctx context.Context, a odb.Account) error {
	return s.exec(ctx, "update account", a.Name, a)
}

// DeleteAccount removes an account and its tokens.
func (s *Store) DeleteAccount(ctx context.Context, name string) error {
	return s.exec(ctx, "delete account", name, text{name})
}

// CreateToken adds a token; its account must exist.
func (s *Store) CreateToken(ctx context.Context, t odb.Token) error {
	return s.exec(ctx, "create token", t.ID, t)
}

// DeleteToken revokes a token.
func (s *Store) DeleteToken(ctx context.Context, id string) error {
	return s.exec(ctx, "delete token", id, text{id})
}

// ClaimAccount sets the named account's initial password, provided that no account has a password
// yet.
func (s *Store) ClaimAccount(ctx context.Context, name, password string) (odb.Account, error) {
	return submit[odb.Account](ctx, s, "claim account", name, claim{name, password})
}

// FailSignIn counts a failed sign-in and locks the account according to rule.
func (s *Store) FailSignIn(ctx context.Context, account string, rule odb.LockoutRule) (odb.Lockout, error) {
	return submit[odb.Lockout](ctx, s, "fail sign-in", account, failure{account, rule})
}

// Unlock clears an account's failed sign-ins.
func (s *Store) Unlock(ctx context.Context, account string) error {
	return s.exec(ctx, "unlock", account, text{account})
}

// TakeLease acquires a free or expired lease for ttl and increments its term, the fencing token.
func (s *Store) TakeLease(ctx context.Context, name, holder string, ttl time.Duration) (odb.Lease, error) {
	return s.submitLease(ctx, "take lease", odb.Lease{Name: name, Holder: holder}, ttl)
}

// RenewLease extends a lease that is still held. It causes no disk write unless ttl changes.
func (s *Store) RenewLease(ctx context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	return s.submitLease(ctx, "renew lease", l, ttl)
}

// submitLease validates a request to acquire or renew a lease and sends the request to the leader.
func (s *Store) submitLease(ctx context.Context, requestName string, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	if err := sqldb.CheckLease(requestName, l, ttl); err != nil {
		return odb.Lease{}, err
	}
	return submit[odb.Lease](ctx, s, requestName, l.Name, leaseCall{Lease: l, TTL: ttl})
}

// ReleaseLease releases a lease immediately. Releasing a lost lease does nothing.
func (s *Store) ReleaseLease(ctx context.Context, l odb.Lease) error {
	return s.exec(ctx, "release lease", l.Name, leaseCall{Lease: l})
}

// ReadLease returns the current state of a lease from the leader.
func (s *Store) ReadLease(ctx context.Context, name string) (odb.Lease, error) {
	return submit[odb.Lease](ctx, s, "read lease", name, leaseCall{Lease: odb.Lease{Name: name}})
}

// AppendAudit atomically appends entries to the audit log, in order, and returns them as stored.
func (s *Store) AppendAudit(ctx context.Context, entries []odb.AuditEntry) ([]odb.AuditEntry, error) {
	all, err := submit[list[odb.AuditEntry]](ctx, s, "append audit", "", list[odb.AuditEntry]{entries})
	return all.All, err
}

// SetMark stores the named cluster metadata entry, such as the time of the last backup.
func (s *Store) SetMark(ctx context.Context, name, value string) error {
	return s.exec(ctx, "set mark", name, setMark{name, value})
}

// EnrolMember makes a node a member of the cluster.
func (s *Store) EnrolMember(ctx context.Context, m odb.Member) error {
	return s.exec(ctx, "enrol member", m.Name, m)
}

// ReplaceMember enrolls a node as the replacement for a lost member.
func (s *Store) ReplaceMember(ctx context.Context, lostID string, m odb.Member) error {
	return s.exec(ctx, "replace member", m.Name, replacement{lostID, m})
}

// ReportMember records a member's status report and when the member was last seen. For an unchanged
// report, the leader holds the time in memory and writes to the Raft log only once a day.
func (s *Store) ReportMember(ctx context.Context, id string, r odb.MemberReport) error {
	return s.exec(ctx, "report node", id, report{id, r})
}

// ListMembers returns every node ever enrolled, sorted by name.
func (s *Store) ListMembers(ctx context.Context) ([]odb.Member, error) {
	all, err := submit[list[odb.Member]](ctx, s, "list nodes", "", text{})
	return all.All, err
}

// SetRotation sets whether a member is online, draining or in maintenance, which determines the
// work that it receives.
func (s *Store) SetRotation(ctx context.Context, id string, r odb.Rotation) error {
	return s.exec(ctx, "set rotation", id, rotation{id, r})
}

// SetWeight changes a member's share of the requests.
func (s *Store) SetWeight(ctx context.Context, id string, w int) error {
	return s.exec(ctx, "set weight", id, weight{id, w})
}

// RemoveMember permanently evicts a node from the cluster. Use [Store.Remove] to remove its replica
// from the group.
func (s *Store) RemoveMember(ctx context.Context, id string) error {
	return s.exec(ctx, "remove member", id, text{id})
}

// CreateJoinToken adds a join token.
func (s *Store) CreateJoinToken(ctx context.Context, token odb.JoinToken) error {
	return s.exec(ctx, "create join token", token.ID, token)
}

// UseJoinToken consumes one use of a join token and returns the token.
func (s *Store) UseJoinToken(ctx context.Context, id, hash string) (odb.JoinToken, error) {
	return submit[odb.JoinToken](ctx, s, "use join token", id, joinUse{id, hash})
}

// DeleteJoinToken revokes a join token.
func (s *Store) DeleteJoinToken(ctx context.Context, id string) error {
	return s.exec(ctx, "delete join token", id, text{id})
}

// AskToJoin stores a join request that expires after ttl.
func (s *Store) AskToJoin(ctx context.Context, r odb.JoinRequest, ttl time.Duration) error {
	return s.exec(ctx, "ask to join", r.Name, joining{r, ttl})
}

// DecideJoin approves or rejects a pending join request.
func (s *Store) DecideJoin(ctx context.Context, id string, state odb.JoinState, decidedBy string) error {
	return s.exec(ctx, "decide join", id, joinDecision{id, state, decidedBy})
}

// Free deletes the data that is past its retention period and shrinks this replica's files.
// oldestActiveRevision is the oldest configuration revision that is active on any node.
func (s *Store) Free(ctx context.Context, retention odb.Retention, oldestActiveRevision int64) (odb.Storage, error) {
	name := "free storage"
	if retention.RunDays > 0 {
		name = freeDecidedCommand
	}
	out, err := submit[odb.Storage](ctx, s, name, "", freeing{Keep: retention, Running: oldestActiveRevision})
	if err != nil {
		return out, err
	}
	here, err := s.Storage(ctx, retention, oldestActiveRevision) // also applies the removal here
	if err == nil {
		s.shrink(ctx)
		here, err = s.Storage(ctx, retention, oldestActiveRevision)
	}
	out.Messages, out.FileBytes, out.FreeBytes = here.Messages, here.FileBytes, here.FreeBytes
	return out, err
}

// WriteRuns atomically writes the scheduler's changes to job runs and job states, provided that the
// scheduler's lease, passed as fence, is still held.
func (s *Store) WriteRuns(ctx context.Context, fence odb.Lease, set odb.RunSet) error {
	return s.exec(ctx, "write runs", fence.Name, leaseCall{Lease: fence, Set: set})
}

// AskRuns atomically adds manually requested job runs.
func (s *Store) AskRuns(ctx context.Context, runs []odb.Run) ([]odb.Run, error) {
	all, err := submit[list[odb.Run]](ctx, s, "ask runs", "", list[odb.Run]{runs})
	if err == nil && all.All == nil {
		all.All = []odb.Run{}
	}
	return all.All, err
}

// PauseJob pauses or resumes one scheduled job or all jobs.
func (s *Store) PauseJob(ctx context.Context, state odb.JobState) error {
	return s.exec(ctx, "pause job", state.Job, state)
}

// GiveUpRuns marks unfinished job runs as having an unknown outcome, after the ODB was rolled back
// to an older state. It does nothing while the named scheduler lease is held.
func (s *Store) GiveUpRuns(ctx context.Context, leaseName string) error {
	return s.exec(ctx, "give up runs", leaseName, leaseCall{Lease: odb.Lease{Name: leaseName}})
}

// BeginOnce reserves an idempotency key for holder for the duration ttl, unless the key's operation has
// completed or is in progress. Another holder's expired reservation is replaced only if takeOver is true.
func (s *Store) BeginOnce(ctx context.Context, key, holder string, ttl time.Duration, takeOver bool) (odb.Once, error) {
	return submit[odb.Once](ctx, s, "begin once", key, once{odb.Once{Key: key, Holder: holder}, ttl, takeOver})
}

// RenewOnce extends the holder's reservation of an idempotency key.
func (s *Store) RenewOnce(ctx context.Context, o odb.Once, ttl time.Duration) error {
	return s.exec(ctx, "renew once", o.Key, once{Once: o, TTL: ttl})
}

// EndOnce marks an idempotent operation as completed and stores its result for the given retention.
func (s *Store) EndOnce(ctx context.Context, o odb.Once, retention time.Duration) error {
	return s.exec(ctx, "end once", o.Key, once{Once: o, TTL: retention})
}

// DropOnce releases the holder's reservation of an idempotency key without completing the key's operation, so
// that another caller can reserve the key.
func (s *Store) DropOnce(ctx context.Context, o odb.Once) error {
	return s.exec(ctx, "drop once", o.Key, once{Once: o})
}
