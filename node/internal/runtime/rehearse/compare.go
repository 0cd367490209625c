package rehearse

import (
	"slices"
	"strings"

	"signalbox.internal/node/wire/rehearsalapi"
)

// compareExecutions compares what two versions, or two runs of one, have done with a sample.
func compareExecutions(before, after *execution) *findings {
	f := &findings{}
	switch {
	case before.omission.reason != "":
		f.omission, f.err = before.omission, before.err
	case after.omission.reason != "":
		f.omission, f.err = after.omission, after.err
	case before.failure != nil && after.failure != nil:
		f.omit(rehearsalapi.ReasonFailsAlready, before.service)
	case after.failure != nil:
		f.add(place{}, rehearsalapi.NowRejected, absent{}, after.failure)
	case before.failure != nil:
		f.add(place{}, rehearsalapi.NowAccepted, before.failure, absent{})
	case len(before.calls)+len(after.calls) == 0:
		f.omit(rehearsalapi.ReasonUnreadable, "it has no records")
	default:
		f.compareResults(before, after)
	}
	return f
}

func (f *findings) compareResults(before, after *execution) {
	records := 0
	for i := range max(len(before.integrations), len(after.integrations)) {
		b, a := itemAt(before.integrations, i), itemAt(after.integrations, i)
		f.compareIntegrations(b, a)
		records += len(b.Records) + len(a.Records)
	}
	if before.isJob && len(before.integrations) > 0 && records == 0 {
		f.omit(rehearsalapi.ReasonJob, before.service)
	}
	f.onlyRead = !before.isSafe && before.hasRead && !before.hasWritten() && !after.hasWritten()
	// The response of an integration only counts its records, so it would repeat their differences.
	withResponses := f.count == 0
	for i := range max(len(before.calls), len(after.calls)) {
		b, a := itemAt(before.calls, i), itemAt(after.calls, i)
		f.compareWrites(b.writes, a.writes)
		stopped := b.stopped || a.stopped
		f.upToFirstWrite = f.upToFirstWrite || stopped
		if withResponses && !stopped {
			f.compareJSON(place{ordered: before.arrival.XMLResponse}, b.body, a.body)
			f.compareJSON(place{field: "response"}, b.reply, a.reply)
		}
	}
}

// itemAt returns an empty value beyond the end of a list.
func itemAt[T any](list []*T, i int) *T {
	if i < len(list) {
		return list[i]
	}
	return new(T)
}

// compareWrites pairs writes by their operation and connection.
func (f *findings) compareWrites(before, after []write) {
	after = slices.Clone(after)
	for _, b := range before {
		at := place{target: b.target, ordered: strings.HasPrefix(b.target, "soap.")}
		i := slices.IndexFunc(after, func(a write) bool { return a.target == b.target })
		if i < 0 {
			f.compareJSON(at, b.args, nil)
			continue
		}
		f.compareJSON(at, b.args, after[i].args)
		after = slices.Delete(after, i, i+1)
	}
	for _, a := range after {
		f.compareJSON(place{target: a.target}, nil, a.args)
	}
}
