package rehearsal

import (
	"cmp"
	"slices"

	"signalbox.internal/node/wire/rehearsalapi"
)

// combine merges the parts of a rehearsal, which are in the order of its nodes.
func combine(h *header, parts []part) rehearsalapi.Rehearsal {
	out := rehearsalapi.Rehearsal{Summary: h.Summary}
	var found differences
	omitted := slices.Clone(h.Scope.Omissions)
	running, canceled := false, false
	for _, p := range parts {
		running, canceled = running || !p.Done, canceled || p.Canceled
		out.Incomplete = out.Incomplete || p.Incomplete
		out.Omitted = max(out.Omitted, p.Differences.Omitted)
		for _, d := range p.Differences.Groups {
			found.add(d)
		}
		for _, o := range p.Omissions {
			omitted.add(o)
		}
	}
	for i, s := range h.Scope.Sources {
		all := combineSource(parts, i)
		out.Sources = append(out.Sources, rehearsalapi.AffectedSource{Kind: s.Kind, Name: s.Name, Service: s.Service, Counts: all.Counts})
		addCounts(&out.Counts, all.Counts)
		out.Total += all.Total
		out.UpToFirstWrite += all.UpToFirstWrite
		if !running && all.Total == 0 && all.Empty != "" {
			omitted.add(rehearsalapi.Omission{Source: s.Name, Reason: all.Empty})
		}
		if !running && all.Total > 0 && all.OnlyRead == all.Total {
			omitted.add(rehearsalapi.Omission{Source: s.Name, Reason: rehearsalapi.ReasonOnlyRead})
		}
	}
	found.sort()
	out.Differences, out.Omitted, out.Omissions = found.Groups, out.Omitted+found.Omitted, omitted
	switch {
	case running:
		out.State = rehearsalapi.Running
	case canceled:
		out.State, out.Verdict = rehearsalapi.Canceled, verdictOf(out, h.Scope.Sources)
	default:
		out.State, out.Verdict = rehearsalapi.Finished, verdictOf(out, h.Scope.Sources)
	}
	return out
}

// combineSource adds up the progress of one source. The first node also lists the shared files, so its reason
// for having no samples takes precedence.
func combineSource(parts []part, index int) (all progress) {
	for _, p := range parts {
		s := p.Sources[index]
		addCounts(&all.Counts, s.Counts)
		all.Total += s.Total
		all.UpToFirstWrite += s.UpToFirstWrite
		all.OnlyRead += s.OnlyRead
		all.Empty = cmp.Or(all.Empty, s.Empty)
	}
	return all
}

func verdictOf(r rehearsalapi.Rehearsal, sources []source) string {
	switch {
	case r.Different+r.Rejected > 0:
		return rehearsalapi.VerdictDifferent
	case r.Equal == 0 || missesTheChange(r, sources):
		return rehearsalapi.VerdictNotRehearsed
	case r.NotRehearsed+r.UpToFirstWrite > 0 || len(r.Omissions) > 0:
		return rehearsalapi.VerdictPartial
	}
	return rehearsalapi.VerdictEqual
}

// missesTheChange reports whether some sources certainly use the change, but only others have equal samples.
func missesTheChange(r rehearsalapi.Rehearsal, sources []source) (misses bool) {
	for i, s := range sources {
		if s.Certain && r.Sources[i].Equal > 0 {
			return false
		}
		misses = misses || s.Certain
	}
	return misses
}
