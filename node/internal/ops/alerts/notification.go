package alerts

import (
	"context"
	"fmt"
	"strings"
	"time"
	"unicode"

	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// The values of [Notification.Status].
const (
	StatusFiring   = "firing"
	StatusResolved = "resolved"
	StatusTest     = "test"
	StatusApproval = "approval"
)

// Notification is the body of a JSON webhook and the input of a notifier service.
type Notification struct {
	Status     string    `json:"status" input:"key"`
	Incident   string    `json:"incident" input:"key"`
	Cluster    string    `json:"cluster" input:"key"`
	Rule       string    `json:"rule" input:"key"`
	Condition  string    `json:"condition" input:"key"`
	Object     string    `json:"object" input:"key"`
	Severity   string    `json:"severity" input:"key"`
	Message    string    `json:"message" input:"key"`
	Detail     string    `json:"detail,omitempty"`
	Value      float64   `json:"value,omitempty"`
	Since      time.Time `json:"since" input:"key"`
	ResolvedAt time.Time `json:"resolved_at,omitzero"`

	Affected *healthapi.Affected `json:"affected,omitempty" input:"meta"`
	URL      string              `json:"url,omitempty" input:"meta"` // of the web console

	// proceed, unless nil, is called after connecting. If it returns false, the sender writes nothing and returns [errPostponed].
	proceed func(context.Context) bool
}

func (m *Manager) notification(in *incident, status string) Notification {
	n := Notification{
		Status: status, Incident: in.ID, Cluster: m.cfg.Cluster, Rule: in.Rule, Condition: in.Condition, Object: in.Object,
		Severity: in.Severity, Message: in.Message, Detail: in.Detail, Value: in.Value, Since: in.Since, Affected: in.Affected, URL: m.link("alerts"),
	}
	if status == StatusResolved {
		n.ResolvedAt, n.URL = in.Resolved, m.link("timeline?incident="+in.ID)
	}
	return n
}

// link is [Manager.appURL] for a page of this cluster.
func (m *Manager) link(page string) string {
	return m.appURL(fmt.Sprintf("c/%.16s/%s", m.cfg.ClusterID, page))
}

// appURL returns the address of a page of the web console, or "" if this node's address is not known yet.
func (m *Manager) appURL(route string) string {
	base := strings.TrimRight(odb.MonitoringOf(m.cfg.Snapshot()).ConsoleURL, "/")
	for _, v := range m.cfg.Nodes.Views() {
		if base == "" && v.ID == m.cfg.ID && v.Control != "" {
			base = "https://" + v.Control
		}
	}
	if base == "" {
		return ""
	}
	return base + "/#/" + route
}

// id is the same for every attempt to deliver the notification.
func (n Notification) id() string { return n.Incident + "." + n.Status }

// title is one line.
func (n Notification) title() string {
	label := n.Status
	if label == StatusFiring {
		label = n.Severity
	}
	return oneLine(fmt.Sprintf("[%s] %s: %s", strings.ToUpper(label), n.Cluster, n.Message))
}

// facts returns the lines that follow the title.
func (n Notification) facts() (lines []string) {
	add := func(name, value string) {
		if value != "" {
			lines = append(lines, name+": "+oneLine(value))
		}
	}
	const layout = "2006-01-02 15:04:05 MST"
	add("Error", n.Detail)
	add("Object", n.Object)
	add("Affected", n.Affected.String())
	add("Rule", n.Rule)
	add("Severity", n.Severity)
	add("Since", n.Since.Format(layout))
	if !n.ResolvedAt.IsZero() {
		add("Resolved", fmt.Sprintf("%s (after %s)", n.ResolvedAt.Format(layout), n.ResolvedAt.Sub(n.Since).Round(time.Second)))
	}
	add("Incident", n.Incident)
	add("Link", n.URL)
	return lines
}

func (n Notification) text() string { return n.title() + "\n\n" + strings.Join(n.facts(), "\n") + "\n" }

// slack returns a message for an incoming webhook. Slack interprets &, < and > even with
// formatting disabled, for example as the mention <!channel>.
func (n Notification) slack() any {
	escaped := strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(n.text())
	return map[string]any{"text": escaped, "mrkdwn": false, "unfurl_links": false, "unfurl_media": false}
}

// teams returns an Adaptive Card for a workflow. It uses only text runs, because text blocks and
// fact sets are rendered as Markdown, which cannot be escaped reliably.
func (n Notification) teams() any {
	type object = map[string]any
	color := map[string]string{"critical": "attention", "warning": "warning"}[n.Severity]
	if n.Status != StatusFiring {
		color = "good"
	}
	body := []object{{"type": "RichTextBlock", "inlines": []object{{"type": "TextRun", "text": n.title(), "weight": "bolder", "color": color}}}}
	for _, line := range n.facts() {
		body = append(body, object{"type": "RichTextBlock", "spacing": "small", "inlines": []object{{"type": "TextRun", "text": line}}})
	}
	card := object{"$schema": "http://adaptivecards.io/schemas/adaptive-card.json", "type": "AdaptiveCard", "version": "1.2", "body": body}
	if n.URL != "" {
		card["actions"] = []object{{"type": "Action.OpenUrl", "title": "Open in Signalbox", "url": n.URL}}
	}
	return object{"type": "message", "attachments": []object{{
		"contentType": "application/vnd.microsoft.card.adaptive",
		"content":     card,
	}}}
}

// oneLine replaces line breaks and other control characters, so that text from an error cannot
// pose as another field.
func oneLine(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " ")
}

// truncate returns valid UTF-8 of at most maxText bytes.
func truncate(text string) string {
	if text = strings.ToValidUTF8(text, "?"); len(text) > maxText {
		return textlimit.Bytes(text, maxText-len(textlimit.Ellipsis))
	}
	return text
}
