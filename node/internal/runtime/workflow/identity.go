package workflow

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

const (
	// suffixLength is the number of hexadecimal digits that follow the origin in a default ID.
	suffixLength = 16
	// adoptionWindow is how long after a request under an earlier release its sender may repeat it.
	adoptionWindow = 24 * time.Hour
)

// defaultID returns an ID that is the same when a message is redelivered or resent, but differs between
// the runs or signals of one message, even if they have equal content. The formula is shared with earlier
// releases, and must not change.
//
// former is the ID that an earlier release has used if it processed an earlier attempt at the request, or "".
func (m *Runner) defaultID(c *service.Call, content ...string) (id, former string) {
	root := c.Root()
	switch {
	case root.Message != nil:
		content = append(content, cmp.Or(root.Identity.Channel, m.originOf(c).ID)) // a message's ID is unique only within its channel
		if root.Message.Batch != nil {
			content = append(content, strconv.Itoa(root.Message.Batch.Index))
		}
		return m.deriveID(root, root.Message.ID, content), ""
	case root.Job != nil:
		return m.deriveID(root, root.Job.Run, content), ""
	case root.Identity.Channel == "":
		return m.deriveID(root, root.RequestID(), content), ""
	case root.Identity.Repeatable:
		former = m.deriveID(root, cmp.Or(root.RepeatID, root.CID), content)
	}
	// As for a message, so that a channel can become asynchronous between two deliveries.
	return m.deriveID(root, root.RequestID(), append(content, root.Identity.Channel)), former
}

// deriveID returns the ID for the next use of content by a root call.
func (m *Runner) deriveID(root *service.Call, origin string, content []string) string {
	sum := digest(slices.Concat(content, []string{origin})...)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ordinals[root] == nil {
		m.ordinals[root] = map[string]int{}
		root.AtEnd(func() {
			m.mu.Lock()
			defer m.mu.Unlock()
			delete(m.ordinals, root)
		})
	}
	m.ordinals[root][sum]++
	sum = digest(sum, strconv.Itoa(m.ordinals[root][sum]))
	if id := origin + "-" + sum[:suffixLength]; checkName("", id) == nil {
		return id
	}
	return sum
}

// originOfID returns the ID of the message from which a default ID was derived.
func originOfID(id string) string { return id[:max(0, len(id)-len("-")-suffixLength)] }

// adopt reports whether former, which an earlier release has derived from a correlation ID, stands for id. That
// release did not record the request's identity. The first request that may be a repetition therefore gets it,
// and others with the same correlation ID remain separate.
func (r *run) adopt(former, id string, stored time.Time) bool {
	if r.Adopted[former] == "" && r.now().Sub(stored) < adoptionWindow {
		if r.Adopted == nil {
			r.Adopted = map[string]string{}
		}
		r.Adopted[former], r.dirty = id, true
	}
	return r.Adopted[former] == id
}

// runID returns former if an earlier attempt at the request has started a run under it, and otherwise id.
func (m *Runner) runID(ctx context.Context, c *service.Call, id, former string) (string, error) {
	if former == "" {
		return id, nil
	}
	adopted := false
	_, err := m.update(ctx, c.Service, former, func(r *run) error {
		adopted = r.Origin.ID == c.Root().Identity.Channel && r.adopt(former, id, r.Started)
		return nil
	})
	switch {
	case odb.KindOf(err) == odb.NotFound:
		return id, nil
	case adopted:
		return former, err
	}
	return id, err
}

// signalID returns former if an earlier attempt at the request has sent e under it, and otherwise the ID of e.
func (r *run) signalID(e workflowapi.WorkflowEvent, former string) string {
	if former == "" || r.hasSignal(e) {
		return e.Key
	}
	var stored time.Time
	for _, old := range r.events {
		if old.Kind == kindSignal && old.Name == e.Name && old.Key == former && old.Service == e.Service {
			stored = old.At
		}
	}
	if r.adopt(former, e.Key, stored) {
		return former
	}
	return e.Key
}
