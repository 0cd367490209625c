package alerts

import (
	"context"
	"slices"
	"strconv"
	"time"
)

// dueAnnouncement returns the announcement that a notifier should receive now, or nil. The caller holds the
// lock, and has called [Manager.batch], which creates the lane.
func (m *Manager) dueAnnouncement(n notifier, now time.Time) *announcement {
	l, record := m.lanes[n.ID], m.state.Approvals[n.ID]
	if record == nil || len(record.Pending) == 0 || !announcesApprovals(n) {
		return nil
	}
	if l.busy || l.pause.waiting(now) || l.announcing.waiting(now) {
		return nil
	}
	return record.Pending[0]
}

// announce makes one attempt to deliver an announcement. A failure does not delay the notifier's alerts.
func (m *Manager) announce(ctx context.Context, n notifier, l *lane, a *announcement) {
	err := m.sendOnce(ctx, n, m.approvalNotification(n, a))
	defer m.lock()()
	l.busy = false
	signal(m.wake)
	if err != nil && ctx.Err() != nil {
		return
	}
	if err != nil {
		m.notifications.WithLabelValues(n.Name, "failed").Inc()
		if l.announcing.failures == 0 {
			m.log.WarnContext(ctx, "cannot announce approvals; retrying", "notifier", n.Name, "workflow", a.Workflow, "error", err)
		}
		l.announcing = l.announcing.next(m.now(), m.cfg.Interval, maxBackoff)
		return
	}
	m.notifications.WithLabelValues(n.Name, "sent").Inc()
	l.announcing = retryState{}
	if record := m.state.Approvals[n.ID]; record != nil {
		record.Pending = slices.DeleteFunc(record.Pending, func(p *announcement) bool { return p.ID == a.ID })
		record.Version++
		m.changed()
	}
}

// approvalNotification has neither questions nor run IDs, because its recipients have no role.
func (m *Manager) approvalNotification(to notifier, a *announcement) Notification {
	defer m.lock()()
	n := m.newNotification(to, StatusApproval, todoPage)
	n.Incident, n.Rule, n.Condition, n.Object = a.ID, StatusApproval, StatusApproval, "service/"+a.Workflow
	n.Severity, n.Value, n.Since, n.integration = "info", float64(a.Count), a.Since, a.Integration
	key, name := "approval.runs", a.Workflow
	if a.Integration != "" {
		key, name = "approval.records", a.Integration
	}
	n.Message = n.language.Text(key, "name", name, "n", strconv.Itoa(a.Count))
	if !a.Due.IsZero() {
		n.Message += " " + n.language.Text("approval.due", "at", a.Due.Format("2006-01-02 15:04 MST"))
	}
	return n
}
