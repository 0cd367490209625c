package desktop

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/wailsapp/wails/v2/pkg/runtime"

	"signalbox.internal/app"
	"signalbox.internal/node/wire/alertapi"
)

// notification is one system notification. A click on it opens the cluster.
type notification struct{ cluster, title, body string }

// Alert reports clusters that became unreachable or recovered.
func (w *window) Alert(a app.Alert) {
	s := w.current()
	if len(a.Down) > 0 {
		title, body := s.message("window.down", "window.downMany", a.Down)
		w.send(notification{a.Down[0].ID, title, body})
	}
	if len(a.Back) > 0 {
		title, body := s.message("window.back1", "window.backMany", a.Back)
		w.send(notification{a.Back[0].ID, title, body})
	}
}

// Announce reports a cluster's alerts and to-do items, with at most one notification for each group.
func (w *window) Announce(i app.Incidents) {
	for _, n := range w.current().incidentNotifications(i) {
		w.send(n)
	}
}

func (s settings) incidentNotifications(i app.Incidents) (out []notification) {
	add := func(one, many string, lines []string) {
		if len(lines) == 0 {
			return
		}
		key := one
		if len(lines) > 1 {
			key = many
		}
		title := strings.NewReplacer("{name}", i.ClusterName, "{n}", strconv.Itoa(len(lines))).Replace(s.text(key))
		out = append(out, notification{i.ClusterID, title, plain(strings.Join(lines, "\n"))})
	}
	add("window.fired", "window.firedMany", messagesOf(i.Fired))
	add("window.resolved", "window.resolvedMany", messagesOf(i.Resolved))
	add("window.todo", "window.todoMany", i.Todo)
	return out
}

func messagesOf(alerts []alertapi.Alert) (lines []string) {
	for _, alert := range alerts {
		lines = append(lines, alert.Message)
	}
	return lines
}

func (w *window) current() settings {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.set
}

// send shows a notification, unless the user disabled them or the system has none.
func (w *window) send(n notification) {
	w.mu.Lock()
	ctx, wanted := w.ctx, w.notify && w.set.Notifications
	w.mu.Unlock()
	if ctx == nil || !wanted {
		return
	}
	err := runtime.SendNotification(ctx, runtime.NotificationOptions{
		ID: fmt.Sprintf("health-%d", time.Now().UnixNano()), Title: n.title, Body: n.body, Data: map[string]any{"cluster": n.cluster},
	})
	if err != nil {
		w.log.Warn("cannot show notification", "error", err)
	}
}

// clicked goes to the cluster whose notification was clicked.
func (w *window) clicked(r runtime.NotificationResult) {
	if r.Error != nil {
		return
	}
	if id, ok := r.Response.UserInfo["cluster"].(string); ok {
		w.app.ShowCluster(id)
	}
	w.front()
}
