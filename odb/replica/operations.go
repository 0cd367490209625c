package replica

import (
	"context"
	"encoding/json"
	"maps"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// Argument types for replicated commands that have several arguments, or an argument that gob cannot
// encode directly. The type and field names are stored in the Raft log, so they must not change.
type (
	// text wraps a single string argument or result.
	text struct{ Text string }
	// setMark holds the arguments of the command that sets a metadata entry ([Store.SetMark]).
	setMark struct{ Name, Value string }
	// report holds the arguments of the command that stores a node's status report ([Store.ReportMember]).
	report struct {
		ID     string
		Report odb.MemberReport
	}
	// replacement holds the arguments of the command that replaces a lost node ([Store.ReplaceMember]).
	replacement struct {
		Lost   string // ID of the member to replace
		Member odb.Member
	}
	// rotation holds the arguments of the command that sets a node to online, draining or maintenance
	// ([Store.SetRotation]).
	rotation struct {
		ID       string
		Rotation odb.Rotation
	}
	// weight holds the arguments of the command that sets a node's load-balancing weight
	// ([Store.SetWeight]).
	weight struct {
		ID     string
		Weight int
	}
	// claim holds the arguments of the command that sets the cluster's first password
	// ([Store.ClaimAccount]).
	claim struct{ Name, Password string }
	// failure holds the arguments of the command that counts a failed sign-in ([Store.FailSignIn]).
	failure struct {
		Account string
		Rule    odb.LockoutRule
	}
	// joinUse holds the arguments of the command that redeems a join token ([Store.UseJoinToken]).
	joinUse struct{ ID, Hash string }
	// joining holds the arguments of the command that stores a node's request to join the cluster
	// ([Store.AskToJoin]).
	joining struct {
		Request odb.JoinRequest
		Wait    time.Duration // how long until the request expires
	}
	// once holds the arguments of the commands that reserve, renew, complete and release an idempotency
	// key ([odb.Onces]).
	once struct {
		Once  odb.Once
		TTL   time.Duration
		Again bool // replace another holder's expired reservation
	}
	// joinDecision holds the arguments of the command that approves or rejects a join request
	// ([Store.DecideJoin]).
	joinDecision struct {
		ID    string
		State odb.JoinState
		By    string
	}
	// freeing holds the arguments of the command that deletes data past its retention period ([Store.Free]).
	freeing struct {
		Keep    odb.Retention
		Running int64             // the lowest revision that any node runs
		Held    []sqldb.KeptLease // unexpired leases, by the leader's clock; they are not deleted
	}
	// runSet holds the arguments of the command that stores the scheduler's changes to job runs
	// ([Store.WriteRuns]).
	runSet struct {
		By  sqldb.KeptLease // the scheduler leader's lease, which fences the write
		Set odb.RunSet
	}
	// list wraps a slice argument or result.
	list[V any] struct{ All []V }
)

// allCommands returns all replicated commands by name. A command's meaning and arguments never change;
// adding a command requires raising [newestFormat].
func allCommands() map[string]commandFunc {
	all := map[string]commandFunc{
		"apply": commandWithResult(func(ctx context.Context, db *sqldb.DB, a odb.ChangeSet) (odb.Revision, error) {
			return db.Apply(ctx, a)
		}),
		stepTimeCommand:  commandWithoutResult(applyTimeStep),
		journaledCommand: commandWithResult(applyJournaled),
		"rewrite":        commandWithResult(applyRewrite),
		"put packages": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a list[odb.Package]) error {
			return db.PutPackages(ctx, a.All)
		}),
		"free": commandWithResult(func(ctx context.Context, db *sqldb.DB, a freeing) (odb.Storage, error) {
			return db.FreeBut(ctx, a.Keep, a.Running, a.Held)
		}),
		freeDecidedCommand: commandWithResult(func(ctx context.Context, db *sqldb.DB, a freeing) (odb.Storage, error) {
			return db.FreeDecided(ctx, a.Keep, a.Running, a.Held)
		}),
		"append audit": commandWithResult(func(ctx context.Context, db *sqldb.DB, a list[odb.AuditEntry]) (list[odb.AuditEntry], error) {
			all, err := db.AppendAudit(ctx, a.All)
			return list[odb.AuditEntry]{all}, err
		}),
		"set mark": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a setMark) error { return db.SetMark(ctx, a.Name, a.Value) }),
		"move": commandWithResult(func(ctx context.Context, db *sqldb.DB, a moving) (text, error) {
			id, err := db.Move(ctx, a.Step, a.Move)
			return text{id}, err
		}),
	}
	for _, more := range []map[string]commandFunc{accountCommands(), memberCommands(), runCommands(), idempotencyCommands(), messageCommands(), workflowCommands()} {
		maps.Copy(all, more)
	}
	return all
}

// accountCommands returns the commands for accounts, tokens and sign-in lockouts, by name.
func accountCommands() map[string]commandFunc {
	return map[string]commandFunc{
		"create account": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a odb.Account) error { return db.CreateAccount(ctx, a) }),
		"update account": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a odb.Account) error { return db.UpdateAccount(ctx, a) }),
		"delete account": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a text) error { return db.DeleteAccount(ctx, a.Text) }),
		"create token":   commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a odb.Token) error { return db.CreateToken(ctx, a) }),
		"delete token":   commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a text) error { return db.DeleteToken(ctx, a.Text) }),
		"claim account": commandWithResult(func(ctx context.Context, db *sqldb.DB, a claim) (odb.Account, error) {
			return db.ClaimAccount(ctx, a.Name, a.Password)
		}),
		"fail sign-in": commandWithResult(func(ctx context.Context, db *sqldb.DB, a failure) (odb.Lockout, error) {
			return db.FailSignIn(ctx, a.Account, a.Rule)
		}),
		"unlock": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a text) error { return db.Unlock(ctx, a.Text) }),
	}
}

// memberCommands returns the commands for cluster members, join tokens and join requests, by
// name.
func memberCommands() map[string]commandFunc {
	return map[string]commandFunc{
		"enrol member": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a odb.Member) error { return db.EnrolMember(ctx, a) }),
		"replace member": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a replacement) error {
			return db.ReplaceMember(ctx, a.Lost, a.Member)
		}),
		"report member": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a report) error { return db.ReportMember(ctx, a.ID, a.Report) }),
		"set rotation": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a rotation) error {
			return db.SetRotation(ctx, a.ID, a.Rotation)
		}),
		"set weight":        commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a weight) error { return db.SetWeight(ctx, a.ID, a.Weight) }),
		"remove member":     commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a text) error { return db.RemoveMember(ctx, a.Text) }),
		"create join token": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a odb.JoinToken) error { return db.CreateJoinToken(ctx, a) }),
		"use join token": commandWithResult(func(ctx context.Context, db *sqldb.DB, a joinUse) (odb.JoinToken, error) {
			return db.UseJoinToken(ctx, a.ID, a.Hash)
		}),
		"delete join token": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a text) error { return db.DeleteJoinToken(ctx, a.Text) }),
		"ask to join":       commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a joining) error { return db.AskToJoin(ctx, a.Request, a.Wait) }),
		"decide join": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a joinDecision) error {
			return db.DecideJoin(ctx, a.ID, a.State, a.By)
		}),
	}
}

// runCommands returns the commands for leases and scheduled job runs, by name.
func runCommands() map[string]commandFunc {
	return map[string]commandFunc{
		"keep lease":    commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a sqldb.KeptLease) error { return db.KeepLease(ctx, a) }),
		"release lease": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a odb.Lease) error { return db.DropLease(ctx, a) }),
		"write runs": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a runSet) error {
			if err := db.KeepLease(ctx, a.By); err != nil {
				return err
			}
			return db.WriteRuns(ctx, a.By.Lease, a.Set)
		}),
		"ask runs": commandWithResult(func(ctx context.Context, db *sqldb.DB, a list[odb.Run]) (list[odb.Run], error) {
			all, err := db.AskRuns(ctx, a.All)
			return list[odb.Run]{all}, err
		}),
		"pause job": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a odb.JobState) error { return db.PauseJob(ctx, a) }),
		"give up runs": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a odb.Lease) error {
			if err := db.DropLease(ctx, a); err != nil { // the leader found it unheld
				return err
			}
			return db.GiveUpRuns(ctx, a.Name)
		}),
	}
}

// idempotencyCommands returns the commands that track idempotent operations ([odb.Onces]), by name.
func idempotencyCommands() map[string]commandFunc {
	return map[string]commandFunc{
		"begin once": commandWithResult(func(ctx context.Context, db *sqldb.DB, a once) (odb.Once, error) {
			return db.BeginOnce(ctx, a.Once.Key, a.Once.Holder, a.TTL, a.Again)
		}),
		"renew once": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a once) error { return db.RenewOnce(ctx, a.Once, a.TTL) }),
		"end once":   commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a once) error { return db.EndOnce(ctx, a.Once, a.TTL) }),
		"drop once":  commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a once) error { return db.DropOnce(ctx, a.Once) }),

		changeOncesCommand: commandWithoutResult(applyOnceChanges),
		importIDsCommand:   commandWithoutResult(applyImportIDs),
	}
}

// place is the key of a stored spec that [Store.Rewrite] replaces: the kind and name of its definition,
// and its current content.
type place struct{ Kind, Name, Spec string }

// rewriting holds the arguments of the command that replaces stored specs ([Store.Rewrite]). From is the first
// revision of the history to rewrite. Revision is the revision at which the replacements were computed.
type rewriting struct {
	From, Revision int64
	Places         []place
	Specs          []string // the replacement for each key in Places
}

// applyRewrite replaces stored specs, unless the ODB's revision has changed since the replacements
// were computed.
func applyRewrite(ctx context.Context, db *sqldb.DB, r rewriting) (odb.Rewritten, error) {
	now, err := db.Revision(ctx)
	if err != nil {
		return odb.Rewritten{}, err
	}
	if now != r.Revision {
		return odb.Rewritten{}, odb.Errorf(odb.Conflict, "rewrite specs", "", "the ODB was changed concurrently; try again")
	}
	specs := make(map[place]string, len(r.Places))
	for i, p := range r.Places {
		specs[p] = r.Specs[i]
	}
	return db.Rewrite(ctx, r.From, func(kind, name string, spec json.RawMessage) (json.RawMessage, error) {
		if to, ok := specs[place{kind, name, string(spec)}]; ok {
			return json.RawMessage(to), nil
		}
		return nil, nil
	})
}
