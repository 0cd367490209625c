package sqldb

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb"
)

// fencesPerMillisecond exceeds the rate at which an ODB grants locks. A restore uses the same floor.
const fencesPerMillisecond = 10

// finishSalvage makes a complete copy safe to use, given what it has lost.
func finishSalvage(ctx context.Context, db *DB, report *odb.SalvageReport, cfg SalvageConfig) error {
	isPosition := func(cursor string) bool { return !strings.HasPrefix(cursor, "access/") }
	report.Paused = report.RecentLost || lostRows(report, "odb_once", "odb_meta", "odb_job_state") || mayHaveLost(report, "odb_cursor", isPosition) ||
		report.Replayed > 0 && lostRows(report, "odb_lease") // positions are written under a lease
	for _, t := range report.Tables {
		if note := lossNotes[t.Table]; note != "" && !t.Rebuilt {
			report.Notes = append(report.Notes, note)
		}
	}
	err := errors.Join(restrictAccess(ctx, db, report), pauseSalvagedRuns(ctx, db, report))
	if err == nil && (report.RecentLost || lostRows(report, "odb_lease")) {
		err = db.AdvanceFences(ctx, time.Hour.Milliseconds()*fencesPerMillisecond, time.Now().UnixMilli()*fencesPerMillisecond)
	}
	if err == nil && cfg.Finish != nil {
		err = cfg.Finish(ctx, db, report)
	}
	return err
}

func pauseSalvagedRuns(ctx context.Context, db *DB, report *odb.SalvageReport) error {
	n, err := db.PauseWorkflowRuns(ctx)
	if n > 0 {
		report.Notes = append(report.Notes, PausedRunsNote(n))
	}
	return err
}

var lossNotes = map[string]string{
	"odb_definition": "Definitions were lost. Apply them again from your project or a backup.",
	"odb_package":    "Packages were lost. Deploy those again that \"signalbox odb check\" reports as missing after the start.",
	"odb_account":    "Accounts were lost, and their tokens were revoked. Create them again on the node's host.",
	"odb_token":      "Tokens and sessions were lost and no longer work.",
	"odb_join_pass":  "Join tokens were lost and no longer work.",
	"odb_lockout":    "Counts of failed sign-ins were lost, which can end a temporary lockout early.",
	"odb_member":     "Members were lost. Other nodes that \"signalbox nodes\" no longer lists must join again.",
	"odb_meta":       "Cluster metadata was lost. Check the retention settings, mutes and backup schedules.",
	"odb_job_state":  "Job states were lost. Pause the jobs again that were paused.",
	"odb_once":       "Records of ctx.once were lost, so their operations can run again.",
	"odb_cursor":     "Positions or other stored state were lost. Channels can read data again, and OAuth grants may need renewal.",
	"odb_message_id": "Deduplication IDs were lost, so a repeated publication can be accepted.",

	"odb_workflow_run":   "Workflow runs were lost. Their steps are neither completed nor undone, and their IDs can start new runs.",
	"odb_workflow_event": "Parts of workflow histories were lost, so those runs cannot continue.",
}

// mayHaveLost reports whether a row with a matching key can be among the lost rows of a table.
func mayHaveLost(report *odb.SalvageReport, table string, matches func(key string) bool) bool {
	return slices.ContainsFunc(report.Tables, func(t odb.TableLoss) bool {
		return t.Table == table && (!t.Exact || len(t.Keys) == maxLostKeys || slices.ContainsFunc(t.Keys, matches))
	})
}

// restrictAccess ends all access whose revocation may have been lost. A revocation normally deletes
// or changes the credential's own row, so that losing the row grants nothing.
func restrictAccess(ctx context.Context, db *DB, report *odb.SalvageReport) error {
	report.AccessAffected = report.RecentLost || lostRows(report, "odb_account", "odb_token", "odb_join_pass", "odb_lockout", "odb_member")
	if report.RecentLost {
		report.Notes = append(report.Notes, "Recent changes were lost, which may include revocations. All tokens and join tokens were revoked, and all accounts were disabled. "+
			"On the node's host, check the nodes, security definitions, roles and passwords, then enable the accounts that should have access.")
		if _, err := db.write.db.ExecContext(ctx, `DELETE FROM odb_token; DELETE FROM odb_join_pass; DELETE FROM odb_join_request; UPDATE odb_account SET disabled = 1`); err != nil {
			return err
		}
	}
	if lostRows(report, "odb_change", "odb_change_set", "odb_log_start") { // such tokens end with a change of their provider
		result, err := db.write.db.ExecContext(ctx, `DELETE FROM odb_token WHERE account IN (SELECT name FROM odb_account WHERE password LIKE '$identity$%')`)
		if err != nil {
			return err
		}
		if n, err := result.RowsAffected(); err != nil || n > 0 {
			report.AccessAffected, report.Notes = true, append(report.Notes, "Users of identity providers must sign in again.")
		}
	}
	if isExternal := func(name string) bool { return strings.Contains(name, ":") }; report.RecentLost || mayHaveLost(report, "odb_account", isExternal) {
		return disableProviders(ctx, db, report)
	}
	return nil
}

// disableProviders prevents a sign-in from recreating a lost account that was disabled.
func disableProviders(ctx context.Context, db *DB, report *odb.SalvageReport) error {
	snap, err := db.Load(ctx)
	if snap == nil {
		return err
	}
	set := odb.ChangeSet{Actor: odb.Actor{Name: "salvage", Source: "cli"}, Reason: "disabled accounts may have been lost"}
	for d := range snap.All() {
		var spec map[string]json.RawMessage
		if d.Kind != "identity" || json.Unmarshal(d.Spec, &spec) != nil || spec == nil || string(spec["enabled"]) == "false" {
			continue
		}
		spec["enabled"] = json.RawMessage("false")
		text, err := json.Marshal(spec)
		if err != nil {
			return err
		}
		outcome := "disabled"
		set.Changes = []odb.Change{{Op: odb.Update, Kind: d.Kind, Name: d.Name, Base: d.Version, Spec: text}}
		if _, err = db.Apply(ctx, set); odb.KindOf(err) == odb.Invalid { // it needs a lost definition
			outcome, set.Changes[0].Op, set.Changes[0].Spec = "deleted", odb.Delete, nil
			_, err = db.Apply(ctx, set)
		}
		if err != nil {
			return err
		}
		report.Notes = append(report.Notes, "The identity provider "+d.Name+" was "+outcome+", because a user whose disabled account was lost could sign in again. "+
			"Remove such users at the provider before you use it again.")
	}
	return nil
}
