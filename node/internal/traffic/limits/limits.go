// Package limits derives the balancer's limits and per-channel routing options from the cluster's
// balancer and channel definitions.
package limits

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"signalbox.internal/lb"
	"signalbox.internal/odb"
)

// Manager holds the active limits and routing options. It is safe for concurrent use.
type Manager struct {
	active atomic.Pointer[lb.Limits]
	routes atomic.Pointer[map[string]lb.Route] // by channel ID; only those that differ from the default
}

// New returns a manager with the default limits.
func New() *Manager {
	m := &Manager{}
	m.active.Store(defaultLimits())
	m.routes.Store(&map[string]lb.Route{})
	return m
}

func defaultLimits() *lb.Limits { return &lb.Limits{MaxInFlight: 2048, QueueFor: time.Second} }

// Limits returns the active limits, which are never modified in place.
func (m *Manager) Limits() *lb.Limits { return m.active.Load() }

// Route returns a function that looks up the routing options of a request. channelID must return the ID
// of the request's channel; it is called only if at least one channel has non-default routing options.
func (m *Manager) Route(channelID func(*http.Request) string) func(*http.Request) lb.Route {
	return func(r *http.Request) lb.Route {
		routes := *m.routes.Load()
		if len(routes) == 0 {
			return lb.Route{}
		}
		return routes[channelID(r)]
	}
}

// Apply activates the balancer definition and the channels' balancing rules. An invalid balancer
// definition changes nothing.
func (m *Manager) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	next := defaultLimits()
	for _, b := range odb.Each[*odb.BalancerSpec](snap) {
		next = &lb.Limits{
			MaxInFlight: b.S.MaxInFlight, QueueFor: b.S.QueueFor.Std(), MaxPerSource: b.S.MaxPerSource,
			Policy:     policyOf(b.S.Policy, b.S.PolicyKey, b.S.LocalFirst),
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
		if r := routeOf(&c.S.Balancing, !next.Policy.Spread); r != (lb.Route{}) {
			routes[c.ID] = r
		}
	}
	m.active.Store(next)
	m.routes.Store(&routes)
	return nil
}

// routeOf converts a channel's balancing rules to the balancer's routing options. localFirst is the
// balancer-wide preference for the local node; it applies even if the channel selects its own policy.
func routeOf(s *odb.BalancingRules, localFirst bool) lb.Route {
	r := lb.Route{Resend: s.Repeat}
	switch s.Priority {
	case "low":
		r.Priority = lb.Low
	case "high":
		r.Priority = lb.High
	}
	if s.Policy != "" && s.Policy != "balancer" {
		own := policyOf(s.Policy, s.PolicyKey, localFirst)
		r.Policy = &own
	}
	return r
}

// policyOf returns the named policy. key names the header or cookie to hash. localFirst is ignored by
// hashing and sticky policies.
func policyOf(name, key string, localFirst bool) lb.Policy {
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
