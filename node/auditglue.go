package node

import (
	"cmp"
	"context"
	"path/filepath"

	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/telemetry/audit"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

func (n *Node) openAudit(context.Context) error {
	var err error
	n.audit, err = audit.Open(audit.Config{
		Node:       n.cfg.Name,
		Store:      n.store,
		Epoch:      n.group.EpochID,
		Spool:      filepath.Join(n.cfg.Dir, datadir.AuditSpool),
		Registerer: n.metrics,
		Now:        n.clock.Now,
		Log:        n.log,
	})
	if err != nil {
		return err
	}
	n.onClose(n.audit.Close)
	return nil
}

// acted tells the audit log what the node did by itself.
func (n *Node) acted(action, outcome, subject, detail string) {
	n.audit.Add(odb.AuditEntry{
		Actor:   "node " + n.cfg.Name,
		Source:  "node",
		Action:  action,
		Subject: subject,
		Outcome: outcome,
		Detail:  detail,
	})
}

// restartEnded tells the audit log, and who watches the node, of a rolling restart.
func (n *Node) restartEnded(r restartapi.RollingRestart) {
	outcome := odb.AuditDone
	if r.State != restartapi.RestartDone {
		outcome = odb.AuditFailed
	}
	n.acted("rollingRestart", outcome, "restart/"+r.ID, cmp.Or(r.Error, r.State))
	n.events.Publish(statusapi.Event{Type: events.Node, Text: "rolling restart is " + r.State})
}

// keysReplaced tells the audit log, and who watches the node, that the keys of the cluster
// are replaced.
func (n *Node) keysReplaced(r keyapi.KeyReplacement) {
	n.acted("replaceKeys", odb.AuditDone, "authority/"+r.Authority, "started by "+r.By)
	n.authorityChanged()
}

// authorityChanged has clients that watch the node look which authorities it trusts.
func (n *Node) authorityChanged() {
	if err := n.writeRunFile(); err != nil { // it has a link with the authority
		n.log.Warn("cannot write node description", "error", err)
	}
	n.events.Publish(statusapi.Event{Type: events.Node, Node: n.cfg.Name, Text: "the cluster's certificate authority was replaced"})
}

// deployedFromFolder tells the audit log what the deploy folder has led to.
func (n *Node) deployedFromFolder(name string, res deploy.Result, err error) {
	n.audit.Add(deploy.FolderAuditEntry(n.cfg.Name, name, res, err))
}
