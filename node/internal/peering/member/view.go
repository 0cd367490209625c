package member

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api/release"
	"signalbox.internal/odb"
	"signalbox.internal/odb/syserr"
)

// State is how a node is.
type State = cluster.State

// View is a node as this one sees it, from all that it knows.
type View struct {
	odb.Member
	State    State
	Since    time.Time // of State
	Heard    time.Time // last sign of life; zero: none since the start
	Why      string    // why it is not up, or up though gossip does not hear it
	Meta     cluster.Meta
	Instance string // of its process; empty: not heard of
	Local    bool
	Gossips  bool // gossip hears it
	TCPOnly  bool // gossip reaches it by TCP only
	Joining  bool // it is a member but has never run; State is Unknown
}

// hasStarted reports whether a member has ever run, because every running node reports its addresses.
func hasStarted(m odb.Member) bool { return m.Control != "" || m.Gossip != "" }

// Views returns every member, by name.
func (r *Roster) Views() []View {
	heard := map[string]cluster.Member{}
	for _, m := range r.gossip.Members() {
		heard[m.ID] = m
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []View
	for id, m := range r.members {
		if !m.Removed.IsZero() {
			continue
		}
		out = append(out, r.view(m, heard[id]))
	}
	slices.SortFunc(out, func(a, b View) int { return strings.Compare(a.Name+"\x00"+a.ID, b.Name+"\x00"+b.ID) })
	return out
}

// Size returns the number of [Roster.Views], without building them.
func (r *Roster) Size() (n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, m := range r.members {
		if m.Removed.IsZero() {
			n++
		}
	}
	return n
}

// Problems reports the running nodes whose release is too old to run beside this one. They cannot know that.
func (r *Roster) Problems() (all []odb.Problem) {
	for _, v := range r.Views() {
		if v.Gossips && !v.Local && release.LevelOf(v.Meta.Version).Unsupported() {
			reason := fmt.Sprintf("node %s runs Signalbox %s, which cannot run beside this release; stop it and upgrade it", v.Name, v.Meta.Version)
			all = append(all, odb.Problem{Kind: "node", Name: v.Name, Reason: reason})
		}
	}
	return all
}

// view joins what is known of a node; the caller holds the lock.
func (r *Roster) view(m odb.Member, g cluster.Member) View {
	v := View{Member: m, State: cluster.Unknown, Since: r.started, Why: "it has not been seen since this node started", Local: m.ID == r.cfg.ID}
	if at, ok := r.appeared[m.ID]; ok {
		v.Since, v.Why = at, "it has not been seen since its first start"
	}
	if g.ID != "" {
		v.State, v.Since, v.Heard, v.Meta, v.Instance, v.TCPOnly, v.Why = g.State, g.Since, g.Heard, g.Meta, g.Instance, g.TCPOnly, ""
		v.Gossip = g.Address
	}
	if v.Meta.Control != "" {
		v.Control = v.Meta.Control
	}
	if v.Meta.Traffic != "" {
		v.Traffic = v.Meta.Traffic
	}
	v.Gossips = v.State == cluster.Up && g.ID != ""
	switch p, asked := r.probes[m.ID]; {
	case v.Local:
		v.State, v.Why = cluster.Up, ""
	case v.State == cluster.Up:
	case g.ID == "" && !hasStarted(m):
		v.Joining, v.Since, v.Why = true, m.Joined, "it has joined the cluster but has not started yet; start it on its host"
	case v.State == cluster.Down:
		v.Why = "it announced its shutdown"
	case asked && p.state == cluster.Up:
		v.State, v.Since, v.Heard, v.Why = cluster.Up, p.since, time.Now(), "it responds, but gossip does not reach it; check that the gossip port is open"
	case asked && p.state == cluster.Down:
		v.State, v.Since, v.Why = cluster.Down, p.since, "nothing is listening at its address"
	case asked:
		v.Why = "it is unreachable by both gossip and a direct probe: " + p.err.Error()
	}
	return v
}

// HasRole reports whether the node does something for its cluster.
func (v *View) HasRole(role string) bool {
	said := v.Meta.Roles
	if len(said) == 0 {
		said = v.Roles
	}
	return len(said) == 0 || slices.Contains(said, role) // one that never said a thing has them all
}

// View returns a member by name or id.
func (r *Roster) View(name string) (View, bool) { return Find(r.Views(), name) }

// Find returns a node by name or id.
func Find(views []View, name string) (View, bool) {
	i := slices.IndexFunc(views, func(v View) bool { return v.Name == name || v.ID == name })
	if i < 0 {
		return View{}, false
	}
	return views[i], true
}

// Self returns this node.
func (r *Roster) Self() (View, bool) { return r.View(r.cfg.ID) }

// probe asks the nodes directly that gossip does not hear, all at once: the
// second opinion before anything is said of them.
func (r *Roster) probe(ctx context.Context) {
	if r.cfg.Probe == nil {
		return
	}
	heard := map[string]State{}
	for _, m := range r.gossip.Members() {
		heard[m.ID] = m.State
	}
	var wg sync.WaitGroup
	for _, v := range r.Views() {
		if v.Local || heard[v.ID] == cluster.Up {
			r.mu.Lock()
			delete(r.probes, v.ID)
			r.mu.Unlock()
			continue
		}
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, probeTimeout)
			defer cancel()
			r.noteProbe(v.ID, r.cfg.Probe(ctx, v))
		})
	}
	wg.Wait()
}

func (r *Roster) noteProbe(id string, err error) {
	state := cluster.Unknown
	switch {
	case err == nil:
		state = cluster.Up
	case syserr.Is(err, syserr.ConnectionRefused):
		state = cluster.Down
	case errors.Is(err, ErrRemoved):
		r.expelled.Store(true)
		r.wakeRefresh()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.probes[id]
	if p.state != state {
		p.since = time.Now()
	}
	p.state, p.err = state, err
	r.probes[id] = p
}

// ControlURLs returns at most limit control addresses: own, then those of the other members by name.
func (r *Roster) ControlURLs(own string, limit int) []string {
	all := []string{own}
	for _, v := range r.Views() {
		if address := "https://" + v.Control; !v.Local && v.Control != "" && len(all) < limit && !slices.Contains(all, address) {
			all = append(all, address)
		}
	}
	return all
}
