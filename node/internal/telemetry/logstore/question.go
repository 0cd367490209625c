package logstore

import (
	"encoding/json"
	"strings"
	"time"

	"signalbox.internal/node/api"
)

// question is what one node is asked.
type question struct {
	CID       string    `json:"cid,omitempty"`
	Level     string    `json:"level,omitempty"`
	Component string    `json:"component,omitempty"`
	Service   string    `json:"service,omitempty"`
	Search    string    `json:"search,omitempty"`
	From      time.Time `json:"from,omitzero"`
	To        time.Time `json:"to,omitzero"`
	Limit     int       `json:"limit"`
	Onward    bool      `json:"onward,omitempty"` // the oldest so many, in the place of the newest
	After     uint64    `json:"after,omitempty"`
	Before    uint64    `json:"before,omitempty"` // 0: no bound
}

// wants reports whether a line was asked for.
func (q *question) wants(l *numbered) bool {
	switch {
	case q.CID != "" && l.CID != q.CID, q.Component != "" && l.Component != q.Component:
		return false
	case q.Level != "" && weigh(l.Level) < weigh(q.Level):
		return false
	case !q.during(l.At), !isAbout(l.LogLine, q.Service):
		return false
	}
	return q.Search == "" || contains(l, strings.ToLower(q.Search))
}

// isAbout reports whether a line belongs to a service. An empty name matches every line.
func isAbout(l api.LogLine, service string) bool {
	if service == "" {
		return true
	}
	var fields struct {
		Service string `json:"service"`
	}
	return json.Unmarshal(l.Fields, &fields) == nil && fields.Service == service
}

// during reports whether a time is within what was asked for.
func (q *question) during(at time.Time) bool {
	return !at.Before(q.From) && (q.To.IsZero() || at.Before(q.To))
}

// contains looks for a text in lower case in what people see of a line.
func contains(l *numbered, text string) bool {
	if strings.Contains(strings.ToLower(l.Message), text) || strings.Contains(strings.ToLower(l.Component), text) || strings.Contains(strings.ToLower(l.CID), text) {
		return true
	}
	return l.Fields != nil && strings.Contains(strings.ToLower(api.LogFields(l.Fields)), text)
}
