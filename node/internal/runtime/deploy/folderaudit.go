package deploy

import (
	"slices"

	"signalbox.internal/odb"
)

// FolderAuditEntry returns the audit log entry for the deployment of a package from a node's deploy
// folder.
func FolderAuditEntry(node, name string, res Result, err error) odb.AuditEntry {
	e := odb.AuditEntry{
		Actor: "node " + node, Source: "deploy folder", Action: "deployFolder", Subject: "package/" + name,
		Outcome: odb.AuditDone,
	}
	if slices.ContainsFunc(res.Packages, func(p PackageResult) bool { return p.Changed }) {
		e.Revision = res.Revision
	}
	if err != nil {
		e.Outcome = odb.AuditRefused
		if odb.KindOf(err) == odb.Unavailable || odb.KindOf(err) == odb.Internal && len(BuildErrors(err)) == 0 {
			e.Outcome = odb.AuditFailed
		}
	}
	return e
}
