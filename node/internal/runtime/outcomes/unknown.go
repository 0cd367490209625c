package outcomes

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

// eachUnknown visits the records that [Store.List] returns as unknown outcomes, oldest first, without
// describing them. It reports whether there may be more than the [MaxLost] that it reads.
func (s *Store) eachUnknown(ctx context.Context, visit func(service string, o odb.Once, d *details)) (more bool, err error) {
	all, err := s.lost(ctx)
	isLost := make(map[string]bool, len(all))
	for _, o := range all {
		isLost[o.Key] = true
	}
	for _, o := range all {
		d := detailsOf(o)
		by := append(strings.SplitN(o.Holder, " ", 4), "", "")
		if version := by[1]; version != "" && !isLost[d.Write] {
			visit(by[2], o, &d)
		}
	}
	return len(all) == MaxLost, err
}

// CountUnknown counts up to [MaxLost] unknown outcomes by service. Records of earlier releases have no service.
func (s *Store) CountUnknown(ctx context.Context) (map[string]int64, error) {
	counts := map[string]int64{}
	_, err := s.eachUnknown(ctx, func(service string, _ odb.Once, _ *details) { counts[service]++ })
	return counts, err
}

// codeLost is the error code of a call that finds an unknown outcome under its key.
const codeLost = "once.lost"

// Unknown summarizes the unknown outcomes and the work that waits for them. Its zero value has none.
type Unknown struct {
	Groups []*UnknownGroup
	Runs   map[string]map[string]bool // the IDs of the runs whose step has failed on one, by workflow
	More   bool                       // there may be more than [MaxLost]

	byCID      map[string][]messageRef
	identities map[string]map[string]bool // of the messages that have failed on one, by service
	anonymous  bool                       // a record of an earlier release names no message
}

// UnknownGroup is the unknown outcomes of one service on one connection.
type UnknownGroup struct {
	Service, Connection string
	Count               int64
	Since               time.Time
	Oldest              []outcomeapi.OnceRecord
}

// Unknown reads the unknown outcomes, and describes up to listed in each group.
func (s *Store) Unknown(ctx context.Context, listed int, p content.Permission) (out Unknown, err error) {
	out.Runs = map[string]map[string]bool{}
	out.byCID = map[string][]messageRef{}
	out.identities = map[string]map[string]bool{}
	groups := map[[2]string]*UnknownGroup{}
	out.More, err = s.eachUnknown(ctx, func(service string, o odb.Once, d *details) {
		key := [2]string{service, d.Connection}
		if groups[key] == nil {
			groups[key] = &UnknownGroup{Service: service, Connection: d.Connection}
			out.Groups = append(out.Groups, groups[key])
		}
		g := groups[key]
		g.Count++
		g.Since = instant.Earliest(g.Since, cmp.Or(d.At, o.Begun))
		if len(g.Oldest) < listed {
			g.Oldest = append(g.Oldest, s.show(ctx, o, p))
		}
		out.anonymous = out.anonymous || service == ""
		for _, ref := range d.Messages {
			out.addWaiting(ref)
		}
	})
	return out, err
}

func (u *Unknown) addWaiting(ref messageRef) {
	if workflow, id, isStep := strings.Cut(ref.Run, "/"); isStep {
		addToSet(u.Runs, workflow, id)
		return
	}
	u.byCID[ref.CID] = append(u.byCID[ref.CID], ref)
	addToSet(u.identities, ref.Service, ref.Identity)
}

func addToSet(sets map[string]map[string]bool, name, member string) {
	if sets[name] == nil {
		sets[name] = map[string]bool{}
	}
	sets[name][member] = true
}

// CountMessages returns how many messages of a service the records name.
func (u *Unknown) CountMessages(service string) int { return len(u.identities[service]) }

// HoldsRecord reports whether the rejected record with a correlation ID waits for one of the outcomes.
func (u *Unknown) HoldsRecord(cid string) bool { return len(u.byCID[cid]) > 0 }

// Holds reports whether a message has failed on one of the outcomes.
func (u *Unknown) Holds(m messageapi.Message) bool {
	if m.Code == codeLost && (u.anonymous || u.CountMessages(m.Service) > 0) { // a record names only its first messages
		return true
	}
	for _, cid := range correlationIDs(m) {
		if slices.ContainsFunc(u.byCID[cid], func(ref messageRef) bool { return ref.matches(m) }) {
			return true
		}
	}
	return false
}
