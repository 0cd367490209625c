package messagelog

import (
	"cmp"
	"context"
	"maps"
	"math"
	"regexp"
	"slices"

	"signalbox.internal/node/api"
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
		Keys: AppendGroupKeys(nil, namingKeys(m)),
	}
}

// hl7SourceID matches the ID that a TCP channel gives an HL7 message: its control ID and a digest.
var hl7SourceID = regexp.MustCompile(`^(.+)-[0-9a-f]{24}$`)

// namingKeys returns the business keys of a message or, if it has none, its HL7 control ID.
func namingKeys(m messageapi.Message) []api.BusinessKey {
	if len(m.Keys) > 0 || m.Transport != "tcp" {
		return m.Keys
	}
	if parts := hl7SourceID.FindStringSubmatch(m.Source); parts != nil {
		return []api.BusinessKey{{Name: trace.ControlIDKey, Value: parts[1]}}
	}
	return nil
}

// AppendGroupKeys adds the keys of older messages to those of a failure group, up to their limit.
func AppendGroupKeys(keys, older []api.BusinessKey) []api.BusinessKey {
	for _, key := range older {
		if len(keys) < maxListedKeys && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// maxGroupSamples is how many of a group's newest messages a node reads for their keys.
const maxGroupSamples = 10

// LocalGroups groups this node's unresolved failures by cause. It counts them in the failure index,
// and reads only the newest messages of each group from disk.
func (l *Log) LocalGroups(ctx context.Context, q messageapi.FailureGroupQuery) (out messageapi.FailureGroups, err error) {
	if out.Partial, err = l.refreshFailures(ctx); err != nil {
		return out, err
	}
	type tally struct {
		count       int
		first, last int64
		newest      []int64 // sorted
	}
	byCause := map[failureGroupID]tally{}
	l.failures.each(func(f *failure) {
		if (q.Service == "" || f.origin.Value().service == q.Service) && (q.Cause == "" || f.last.cause.String() == q.Cause) {
			t, id := byCause[f.last.cause], f.last.id
			at, _ := slices.BinarySearch(t.newest, id)
			newest := slices.Insert(t.newest, at, id)
			byCause[f.last.cause] = tally{t.count + 1, min(cmp.Or(t.first, id), id), max(t.last, id), newest[max(len(newest)-maxGroupSamples, 0):]}
			out.Total++
		}
	})
	sorted := slices.SortedFunc(maps.Values(byCause), func(a, b tally) int { return cmp.Or(cmp.Compare(b.count, a.count), cmp.Compare(b.last, a.last)) })
	var samples []int64
	for _, t := range sorted[:min(len(sorted), MaxGroups)] {
		samples = append(samples, t.newest...)
	}
	olderKeys := map[string][]api.BusinessKey{}
	err = l.store.eachFailure(ctx, samples, func(r *record) {
		g, t := GroupOf(l.messageOf(r, "")), byCause[r.groupID()]
		if r.id != t.last {
			olderKeys[g.Cause] = AppendGroupKeys(olderKeys[g.Cause], g.Keys)
			return
		}
		g.Count, g.First = t.count, timeOfID(t.first)
		if origin := r.summary.errorOrigin(trace.Root); origin != nil {
			g.SourceService, g.SourceVersion = origin.Name, origin.Version
		}
		out.Items = append(out.Items, g)
	})
	for i, g := range out.Items {
		out.Items[i].Keys = AppendGroupKeys(g.Keys, olderKeys[g.Cause])
	}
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
