package alerts

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"signalbox.internal/node/internal/ops/alerts/wording"
	"signalbox.internal/node/wire/healthapi"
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

	AppURL   string          `json:"app_url,omitempty" input:"meta"` // opens the same page in the desktop app
	Causes   []NotifiedCause `json:"causes,omitempty" input:"meta"`
	NewCause bool            `json:"new_cause,omitempty" input:"meta"` // the incident has been notified before

	language    wording.Language
	integration string    // replaces Object for people
	affected    string    // Affected for people
	newest      time.Time // when the incident got the last of Causes

	// proceed, unless nil, is called after connecting. If it returns false, the sender writes nothing and returns [errPostponed].
	proceed func(context.Context) bool
}

// NotifiedCause says what has failed, why, and where it is repaired. It has no content.
type NotifiedCause struct {
	Title  string `json:"title"`
	Code   string `json:"code,omitempty"` // of the cause or the error, if it is a known one
	Text   string `json:"text,omitempty"` // absent if Title says it all
	Advice string `json:"advice,omitempty"`
	URL    string `json:"url,omitempty"`
	AppURL string `json:"app_url,omitempty"`
}

// step tells a notification from the others of its incident.
func (n Notification) step() string {
	if n.NewCause {
		return n.Status + "." + strconv.FormatInt(n.newest.UnixMilli(), 10)
	}
	return n.Status
}

// id is the same for every attempt to deliver the notification.
func (n Notification) id() string { return n.Incident + "." + n.step() }

// title is one line.
func (n Notification) title() string {
	label := n.Status
	if label == StatusFiring {
		label = n.Severity
	}
	return oneLine(fmt.Sprintf("[%s] %s: %s", strings.ToUpper(n.language.Text("status."+label)), n.Cluster, n.Message))
}

// facts returns the lines that follow the title. An empty one separates paragraphs.
func (n Notification) facts() (lines []string) {
	add := func(label, value string) {
		if value != "" {
			lines = append(lines, n.language.Text("label."+label)+": "+oneLine(value))
		}
	}
	causeLabel := "cause"
	if n.NewCause {
		causeLabel = "newCause"
	}
	causes := n.Causes
	if len(causes) == 0 {
		causes = []NotifiedCause{{URL: n.URL, AppURL: n.AppURL}}
	}
	for i, c := range causes {
		if i > 0 && c.AppURL != causes[i-1].AppURL {
			add("also", c.Title)
		}
		add(causeLabel, c.Text)
		if i+1 == len(causes) || c.AppURL != causes[i+1].AppURL { // the causes of one item share the rest
			add("advice", c.Advice)
			add("link", c.URL)
			add("app", c.AppURL)
			lines = append(lines, "")
		}
	}
	const layout = "2006-01-02 15:04:05 MST"
	if n.integration != "" {
		add("integration", n.integration)
	} else {
		add("object", n.Object)
	}
	add("affected", n.affected)
	add("rule", n.Rule)
	add("severity", n.language.Text("status."+n.Severity))
	add("since", n.Since.Format(layout))
	if !n.ResolvedAt.IsZero() {
		add("resolved", n.language.Text("resolved", "at", n.ResolvedAt.Format(layout), "duration", n.ResolvedAt.Sub(n.Since).Round(time.Second).String()))
	}
	add("incident", n.Incident)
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
	for _, line := range slices.DeleteFunc(n.facts(), func(line string) bool { return line == "" }) {
		body = append(body, object{"type": "RichTextBlock", "spacing": "small", "inlines": []object{{"type": "TextRun", "text": line}}})
	}
	card := object{"$schema": "http://adaptivecards.io/schemas/adaptive-card.json", "type": "AdaptiveCard", "version": "1.2", "body": body}
	if n.URL != "" {
		card["actions"] = []object{{"type": "Action.OpenUrl", "title": n.language.Text("label.open"), "url": n.URL}}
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
