package service

import (
	"slices"
	"sync"
)

// Outage is a failed operation whose cause may be an unavailable dependency rather than the
// message behind the call.
type Outage struct {
	Connection string // name of the outgoing connection; empty for the cluster's topics
	Err        *Error
}

// outages are those of one tree of calls, at most one per connection.
type outages struct {
	mu  sync.Mutex
	all []Outage
}

// NoteOutage records an outage for [Call.TakeOutages], whatever the service does with the
// error. It has no effect unless the root call has a [Message]. It is safe for concurrent use.
func (c *Call) NoteOutage(o Outage) {
	c.editOutages(func(all []Outage) []Outage {
		i := slices.IndexFunc(all, func(known Outage) bool { return known.Connection == o.Connection })
		if i < 0 {
			return append(all, o)
		}
		if o.Err.Code != CodeOutDown { // an open circuit breaker must not hide the failure that opened it
			all[i] = o
		}
		return all
	})
}

// noteTopicOutage records the error of an operation if a topic is full or its storage unavailable.
func (c *Call) noteTopicOutage(e *Error) {
	switch e.Code {
	case "topic.full", "topic.unavailable", "topic.outcome_unknown", "workflow.unavailable":
		c.NoteOutage(Outage{Err: e})
	}
}

// ClearOutage records that an operation of a connection has succeeded.
func (c *Call) ClearOutage(connection string) {
	c.editOutages(func(all []Outage) []Outage {
		return slices.DeleteFunc(all, func(o Outage) bool { return o.Connection == connection })
	})
}

// TakeOutages returns and forgets the outages of the tree of calls that c belongs to.
func (c *Call) TakeOutages() (taken []Outage) {
	c.editOutages(func(all []Outage) []Outage {
		taken = all
		return nil
	})
	return taken
}

func (c *Call) editOutages(edit func([]Outage) []Outage) {
	if c.root == nil || c.root.Message == nil {
		return
	}
	o := &c.root.outages
	o.mu.Lock()
	defer o.mu.Unlock()
	o.all = edit(o.all)
}
