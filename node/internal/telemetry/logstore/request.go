package logstore

import (
	"encoding/json"
	"strings"
	"time"

	"signalbox.internal/node/wire/logapi"
)

// searchRequest is the query that is sent to one node.
type searchRequest struct {
	CID       string    `json:"cid,omitempty"`
	Level     string    `json:"level,omitempty"`
	Component string    `json:"component,omitempty"`
	Service   string    `json:"service,omitempty"`
	Search    string    `json:"search,omitempty"`
	From      time.Time `json:"from,omitzero"`
	To        time.Time `json:"to,omitzero"`
	Limit     int       `json:"limit"`
	Forward   bool      `json:"onward,omitempty"` // return the oldest matches instead of the newest
	After     uint64    `json:"after,omitempty"`  // sequence number, exclusive
	Before    uint64    `json:"before,omitempty"` // sequence number, exclusive; 0 means unbounded
}

// matches reports whether l satisfies q's filters.
func (q *searchRequest) matches(l *entry) bool {
	switch {
	case q.CID != "" && l.CID != q.CID, q.Component != "" && l.Component != q.Component:
		return false
	case q.Level != "" && levelRank(l.Level) < levelRank(q.Level):
		return false
	case !q.inTimeRange(l.At), !matchesService(l.LogLine, q.Service):
		return false
	}
	return q.Search == "" || containsText(l, strings.ToLower(q.Search))
}

// matchesService reports whether a line belongs to a service. An empty name matches every line.
func matchesService(l logapi.LogLine, service string) bool {
	if service == "" {
		return true
	}
	var fields struct {
		Service string `json:"service"`
	}
	return json.Unmarshal(l.Fields, &fields) == nil && fields.Service == service
}

// inTimeRange reports whether t is in [q.From, q.To).
func (q *searchRequest) inTimeRange(t time.Time) bool {
	return !t.Before(q.From) && (q.To.IsZero() || t.Before(q.To))
}

// containsText reports whether the displayed parts of l contain text, which must be in lower case.
func containsText(l *entry, text string) bool {
	if strings.Contains(strings.ToLower(l.Message), text) || strings.Contains(strings.ToLower(l.Component), text) || strings.Contains(strings.ToLower(l.CID), text) {
		return true
	}
	return l.Fields != nil && strings.Contains(strings.ToLower(logapi.LogFields(l.Fields)), text)
}
