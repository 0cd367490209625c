package messagelog

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
)

// MaxGroups is how many failure groups a node or the cluster returns.
const MaxGroups = 200

// GroupOf returns a failure group that contains only m.
func GroupOf(m messageapi.Message) messageapi.FailureGroup {
	m.State, m.Cause, m.Phases = messageapi.MessageFailed, groupIDOfMessage(m).String(), nil
	return messageapi.FailureGroup{
		Cause: m.Cause, Pattern: errorPattern(m.Error), Count: 1, First: m.At, Last: m.At, Sample: m, SourceService: m.Service, SourceVersion: m.Version,
	}
}

// LocalGroups groups this node's unresolved failures by cause. It counts them in the failure index,
// and reads only one sample message per group from disk.
func (l *Log) LocalGroups(ctx context.Context, q messageapi.FailureGroupQuery) (out messageapi.FailureGroups, err error) {
	if out.Partial, err = l.refreshFailures(ctx); err != nil {
		return out, err
	}
	type tally struct {
		count       int
		first, last int64
	}
	byCause := map[failureGroupID]tally{}
	l.failures.each(func(f *failure) {
		if (q.Service == "" || f.origin.Value().service == q.Service) && (q.Cause == "" || f.last.cause.String() == q.Cause) {
			t, id := byCause[f.last.cause], f.last.id
			byCause[f.last.cause] = tally{t.count + 1, min(cmp.Or(t.first, id), id), max(t.last, id)}
			out.Total++
		}
	})
	sorted := slices.SortedFunc(maps.Values(byCause), func(a, b tally) int { return cmp.Or(cmp.Compare(b.count, a.count), cmp.Compare(b.last, a.last)) })
	var samples []int64
	for _, t := range sorted[:min(len(sorted), MaxGroups)] {
		samples = append(samples, t.last)
	}
	err = l.store.eachFailure(ctx, samples, func(r *record) {
		g, t := GroupOf(r.toAPI(l.cfg.Node, l.tag)), byCause[r.groupID()]
		g.Count, g.First = t.count, timeOfID(t.first)
		if origin := r.summary.errorOrigin(trace.Root); origin != nil {
			g.SourceService, g.SourceVersion = origin.Name, origin.Version
		}
		out.Items = append(out.Items, g)
	})
	return out, err
}

// eachFailure visits the records with the given local IDs in the tier of failed and slow messages.
func (s *store) eachFailure(ctx context.Context, ids []int64, visit func(*record)) error {
	if len(ids) == 0 {
		return nil
	}
	scans := s.scans(listQuery{MessageQuery: messageapi.MessageQuery{Unresolved: true}, From: slices.Min(ids), To: math.MaxInt64})
	defer closeAll(scans)
	for _, sc := range scans {
		err := sc.connect(ctx)
		if err == nil {
			err = sc.query((&matcher{}).selectSQL("m.id IN (SELECT value FROM json_each(?))", false), []any{jsonList(ids)})
		}
		for err == nil && sc.next != 0 {
			var r *record
			if r, err = sc.record(); err == nil {
				visit(r)
				err = sc.step()
			}
		}
		if err != nil && !isRemoved(sc.path) {
			return err
		}
	}
	return nil
}
