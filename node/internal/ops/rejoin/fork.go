package rejoin

import (
	"context"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/telemetry/audit"
	"signalbox.internal/odb"
)

const auditPage = 1000

// fork describes how the audit logs of a superseded and the current ODB differ.
type fork struct {
	at   time.Time        // of the last common entry; zero if there is none
	lost []odb.AuditEntry // successful actions that only the superseded ODB has, oldest first
	kept []odb.AuditEntry // successful access changes and token creations that only the current ODB has
}

// findFork compares the current ODB with the one that node used during epoch.
func findFork(ctx context.Context, old, current odb.Audits, node, epoch string) (f fork, err error) {
	var common int64
	for before := int64(0); common == 0; {
		page, err := old.ListAudit(ctx, odb.AuditQuery{Before: before, Limit: auditPage})
		if err != nil {
			return f, err
		}
		if len(page) == 0 {
			break
		}
		others, err := current.ListAudit(ctx, odb.AuditQuery{Before: page[0].Seq + 1, Limit: auditPage})
		if err != nil {
			return f, err
		}
		for _, e := range page {
			if slices.ContainsFunc(others, func(o odb.AuditEntry) bool { return o.Hash == e.Hash }) {
				common, f.at = e.Seq, e.At
				break
			}
			before = e.Seq
			if e.Outcome == odb.AuditDone && (e.Source != "node" || e.Revision > 0) {
				f.lost = append(f.lost, e)
			}
		}
	}
	slices.Reverse(f.lost)
	for {
		page, err := current.ReadAudit(ctx, common, auditPage)
		if err != nil || len(page) == 0 {
			return f, err
		}
		for _, e := range page {
			common = e.Seq
			if e.Outcome == odb.AuditDone {
				f.addCurrent(e, node, epoch)
			}
		}
	}
}

// addCurrent classifies an entry of the current audit log. If it was spooled during the superseded epoch, its
// action changed that ODB instead. Only its own node merges it: a survivor of the rescue has lost nothing.
func (f *fork) addCurrent(e odb.AuditEntry, node, epoch string) {
	e, spooledIn := audit.Original(e)
	if spooledIn != epoch {
		if changesAccess(e) || says(e, "token created") {
			f.kept = append(f.kept, e)
		}
		return
	}
	// Other spooled actions, such as sign-ins during an outage, may not have used the ODB at all.
	if e.Node == node && (changesAccess(e) || e.Revision > 0) && !f.hasLost(e) {
		f.lost = append(f.lost, e)
	}
}

// hasLost reports whether an action is already listed. An entry is stored twice if its first write was not confirmed.
func (f *fork) hasLost(e odb.AuditEntry) bool {
	return slices.ContainsFunc(f.lost, func(l odb.AuditEntry) bool {
		return l.CID == e.CID && l.Subject == e.Subject && l.Revision == e.Revision && strings.HasSuffix(l.Detail, e.Detail)
	})
}

// says reports whether an entry's detail has one of the phrases, which package admin writes.
func says(e odb.AuditEntry, phrases ...string) bool {
	return slices.ContainsFunc(phrases, func(p string) bool { return strings.Contains(e.Detail, p) })
}

func changesSecret(e odb.AuditEntry) bool {
	return says(e, "password true", "password changed", "second factor enabled", "second factor reset", "second factor policy changed, required true")
}

func changesAccess(e odb.AuditEntry) bool {
	return changesSecret(e) || says(e, "token revoked", "account signed out", "account changed", "account deleted")
}

// revoked reports whether a token that the superseded ODB lacks was revoked there, rather than unknown.
func (f *fork) revoked(id, account string, created time.Time) bool {
	if slices.ContainsFunc(f.lost, func(e odb.AuditEntry) bool {
		return says(e, id) || e.Subject == "account/"+account && says(e, "account signed out") && created.Before(e.At)
	}) {
		return true
	}
	return !created.After(f.at) && !slices.ContainsFunc(f.kept, func(e odb.AuditEntry) bool { return says(e, id) })
}
