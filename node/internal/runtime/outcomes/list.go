package outcomes

import (
	"context"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

// MaxLost is how many unknown outcomes are read, oldest first.
const MaxLost = 10_000

func (s *Store) lost(ctx context.Context) ([]odb.Once, error) {
	return s.cfg.ODB.ListOnces(ctx, odb.OnceQuery{Lost: true, Limit: MaxLost})
}

// List returns one page of records. q.Limit must be positive. It omits written values unless p grants them.
func (s *Store) List(ctx context.Context, q outcomeapi.ListOnceInput, p content.Permission) (api.List[outcomeapi.OnceRecord], error) {
	out := api.List[outcomeapi.OnceRecord]{Items: []outcomeapi.OnceRecord{}}
	after, err := s.storedCursor(ctx, q.After)
	if err != nil {
		return out, err
	}
	add := func(o odb.Once) bool {
		hidden := o.State == odb.OnceDone && o.Left == 0 || !q.Lost && isGenerated(o.Key)
		switch r := s.describe(o); {
		case hidden, r.Version == "", o.Key <= after, q.Service != "" && r.Service != q.Service:
		case len(out.Items) < int(q.Limit):
			out.Items = append(out.Items, s.show(ctx, o, p))
		default:
			out.Next = out.Items[q.Limit-1].Key
		}
		return out.Next == ""
	}
	if !q.Lost {
		err = s.scan(ctx, "", after, add)
		return out, err
	}
	all, err := s.lost(ctx)
	slices.SortFunc(all, func(a, b odb.Once) int { return strings.Compare(a.Key, b.Key) })
	for _, o := range all {
		_, replaced := slices.BinarySearchFunc(all, detailsOf(o).Write, func(o odb.Once, key string) int { return strings.Compare(o.Key, key) })
		if !replaced && !add(o) {
			break
		}
	}
	return out, err
}

// unknownOf returns the unknown outcomes of a message.
func (s *Store) unknownOf(ctx context.Context, m messageapi.Message) ([]odb.Once, error) {
	all, err := s.lost(ctx)
	return slices.DeleteFunc(all, func(o odb.Once) bool {
		refs := detailsOf(o).Messages
		if len(refs) == 0 { // no message has failed on it
			r := s.describe(o)
			refs = []messageRef{{CID: r.CID, Service: r.Service}}
		}
		return !namesMessage(refs, m)
	}), err
}

// firstOf returns the first record that isKind accepts. Its key is empty if there is none.
func firstOf(records []odb.Once, isKind func(key string) bool) odb.Once {
	for _, o := range records {
		if isKind(o.Key) {
			return o
		}
	}
	return odb.Once{}
}

func namesMessage(refs []messageRef, m messageapi.Message) bool {
	cids := correlationIDs(m)
	return slices.ContainsFunc(refs, func(r messageRef) bool { return slices.Contains(cids, r.CID) && r.matches(m) })
}

func correlationIDs(m messageapi.Message) []string {
	cids := []string{m.CID, m.Resent}
	for _, a := range m.History {
		cids = append(cids, a.CID)
	}
	return slices.DeleteFunc(cids, func(cid string) bool { return cid == "" })
}
