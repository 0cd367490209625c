package model

import (
	"cmp"
	"net/http"
	"slices"
)

// Reply is the response to the HTTP request that has started the run. Its fields are below json, xml, text or headers.
type Reply struct {
	Status int `json:"status,omitempty"` // default: 200
}

// StatusOrDefault returns the status that is sent.
func (r Reply) StatusOrDefault() int { return cmp.Or(r.Status, http.StatusOK) }

// IsReply reports whether the target responds to the caller.
func (t Target) IsReply() bool { return t.Reply != nil }

// Replies reports whether the integration responds to its caller with mapped fields.
func (m Model) Replies() bool { return slices.ContainsFunc(m.Targets, Target.IsReply) }
