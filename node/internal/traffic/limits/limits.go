// Package limits gives the balancer what the cluster's definitions say: the balancer's own
// and what channels have for it. It offers [Manager] and imports lb and odb.
package limits

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"signalbox.internal/lb"
	"signalbox.internal/odb"
)

// Manager makes the definitions what is in force. Any number of goroutines may use it.
type Manager struct {
	inForce atomic.Pointer[lb.Limits]
	routes  atomic.Pointer[map[string]lb.Route] // by the channel's id, those with something special
}

// New returns a manager with the limits that hold without a definition.
func New() *Manager {
	m := &Manager{}
	m.inForce.Store(standard())
	m.routes.Store(&map[string]lb.Route{})
	return m
}

func standard() *lb.Limits { return &lb.Limits{MaxInFlight: 2048, QueueFor: time.Second} }

// Limits returns what is in force; it is never changed in place.
func (m *Manager) Limits() *lb.Limits { return m.inForce.Load() }

// Route returns a function that says what is special about a request. Find returns the id
// of the channel that answers one; it is asked only while a channel has something special.
func (m *Manager) Route(find func(*http.Request) string) func(*http.Request) lb.Route {
	return func(r *http.Request) lb.Route {
		routes := *m.routes.Load()
		if len(routes) == 0 {
			return lb.Route{}
		}
		return routes[find(r)]
	}
}

// Apply takes the cluster's balancer definition, and what channels say to it; a balancer
// that is wrong changes nothing.
func (m *Manager) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	next := standard()
	for _, b := range odb.Each[*odb.BalancerSpec](snap) {
		next = &lb.Limits{
			MaxInFlight: b.S.MaxInFlight, QueueFor: b.S.QueueFor.Std(), MaxPerSource: b.S.MaxPerSource,
			Policy:     policy(b.S.Policy, b.S.PolicyKey, b.S.LocalFirst),
			CheckEvery: b.S.CheckEvery.Std(), CheckTimeout: b.S.CheckTimeout.Std(),
		}
		for _, p := range b.S.TrustedProxies {
			prefix, err := odb.ParsePrefix(p)
			if err != nil {
				return []odb.Problem{{Kind: b.Kind, Name: b.Name, Reason: err.Error()}}
			}
			next.TrustedProxies = append(next.TrustedProxies, prefix)
		}
	}
	routes := map[string]lb.Route{}
	for _, c := range odb.Each[*odb.ChannelSpec](snap) {
		if r := route(&c.S.Balancing, !next.Policy.Spread); r != (lb.Route{}) {
			routes[c.ID] = r
		}
	}
	m.inForce.Store(next)
	m.routes.Store(&routes)
	return nil
}

// route returns what a channel says to the balancer.
func route(s *odb.BalancingRules, localFirst bool) lb.Route {
	r := lb.Route{Resend: s.Repeat}
	switch s.Priority {
	case "low":
		r.Priority = lb.Low
	case "high":
		r.Priority = lb.High
	}
	if s.Policy != "" && s.Policy != "balancer" {
		own := policy(s.Policy, s.PolicyKey, localFirst)
		r.Policy = &own
	}
	return r
}

// policy returns the policy that a definition names. localFirst is for those that it
// applies to.
func policy(name, key string, localFirst bool) lb.Policy {
	switch name {
	case "least_requests":
		return lb.Policy{Method: lb.LeastRequests, Spread: !localFirst}
	case "random":
		return lb.Policy{Method: lb.Random, Spread: !localFirst}
	case "address":
		return lb.Policy{Method: lb.Hash}
	case "header":
		return lb.Policy{Method: lb.Hash, Header: key}
	case "cookie":
		return lb.Policy{Method: lb.Hash, Cookie: key}
	case "sticky":
		return lb.Policy{Method: lb.Sticky}
	default:
		return lb.Policy{Method: lb.RoundRobin, Spread: !localFirst}
	}
}
