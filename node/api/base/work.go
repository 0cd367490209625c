package base

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// The kinds of running work.
const (
	WorkRequest      = "request"       // an HTTP request or a WebSocket message
	WorkAsyncRequest = "async_request" // a stored request of an asynchronous channel
	WorkMessage      = "message"       // from a topic, a broker, a device or a TCP connection
	WorkFile         = "file"
	WorkJob          = "job"
	WorkWorkflowStep = "workflow_step"
	WorkCall         = "call"   // any other call: by an operator, a resend or a notifier
	WorkSource       = "source" // a channel or the workflow queue that has not closed yet
)

// RunningWork is what stopping a node would interrupt or repeat.
type RunningWork struct {
	Count int64      `json:"count" jsonschema:"all running work, including work whose result is still being stored or acknowledged"`
	Items []WorkItem `json:"items" jsonschema:"oldest first; a long list is truncated, so the counts can add up to less than count"`
}

// WorkItem is the running work with the same kind, name and service.
type WorkItem struct {
	Kind    string    `json:"kind" jsonschema:"request, async_request, message, file, job, workflow_step, call, or source for a channel or queue that is still closing"`
	Name    string    `json:"name,omitempty" jsonschema:"the channel, job or workflow, if it is known"`
	Service string    `json:"service,omitempty"`
	Count   int64     `json:"count"`
	Since   time.Time `json:"since,omitzero" jsonschema:"start of the oldest, if it is known"`
	Detail  string    `json:"detail,omitempty" jsonschema:"file name or run ID of the oldest; only in the list of nodes, for the support role and above with permission to read content"`
}

// Summary returns a copy with at most limit items and no details, which every role may read. It
// returns nil for nil.
func (w *RunningWork) Summary(limit int) *RunningWork {
	if w == nil {
		return nil
	}
	items := append([]WorkItem{}, w.Items[:min(limit, len(w.Items))]...)
	for i := range items {
		items[i].Detail = ""
	}
	return &RunningWork{Count: w.Count, Items: items}
}

// Equal reports whether two values describe the same work. Either can be nil.
func (w *RunningWork) Equal(other *RunningWork) bool {
	if w == nil || other == nil {
		return w == other
	}
	return w.Count == other.Count && slices.EqualFunc(w.Items, other.Items, func(a, b WorkItem) bool {
		sameTime := a.Since.Equal(b.Since)
		a.Since = b.Since
		return sameTime && a == b
	})
}

// Describe names the work, as in "1 run of job export, 2 files of channel inbox".
func (w *RunningWork) Describe() string {
	const maxNamed = 5
	var parts []string
	unnamed := w.Count
	for _, item := range w.Items[:min(maxNamed, len(w.Items))] {
		parts = append(parts, item.describe())
		unnamed -= item.Count
	}
	if unnamed > 0 {
		parts = append(parts, fmt.Sprintf("%d more", unnamed))
	}
	return cmp.Or(strings.Join(parts, ", "), "no running work")
}

// workNouns has, for each kind, the word for one unit and the word for what its name refers to.
var workNouns = map[string]struct{ unit, owner string }{
	WorkRequest:      {"request", "channel"},
	WorkAsyncRequest: {"asynchronous request", "channel"},
	WorkMessage:      {"message", "channel"},
	WorkFile:         {"file", "channel"},
	WorkJob:          {"run", "job"},
	WorkWorkflowStep: {"step", "workflow"},
	WorkSource:       {"closing source", "channel"},
}

func (i WorkItem) describe() string {
	nouns := workNouns[i.Kind]
	text := fmt.Sprintf("%d %s", i.Count, cmp.Or(nouns.unit, "call"))
	if i.Count != 1 {
		text += "s"
	}
	if i.Name != "" {
		text += " of " + cmp.Or(nouns.owner, "channel") + " " + i.Name
	}
	if i.Service != "" {
		text += " to " + i.Service
	}
	if i.Detail != "" {
		text += " (" + i.Detail + ")"
	}
	return text
}
