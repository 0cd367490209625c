package rehearse

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/wire/rehearsalapi"
)

// pair has the indexes of an element in both versions, with -1 where it is absent.
type pair struct{ before, after int }

// pairBy matches elements by each key in turn. An empty key matches nothing, and equal keys match in order.
func pairBy[T any](before, after []T, keys ...func(*T) string) []pair {
	pairs, paired := make([]pair, len(before)), make([]bool, len(after))
	for i := range pairs {
		pairs[i] = pair{i, -1}
	}
	for _, key := range keys {
		waiting := map[string][]int{}
		for j := range after {
			if !paired[j] {
				k := key(&after[j])
				waiting[k] = append(waiting[k], j)
			}
		}
		for i := 0; i < len(before) && len(waiting) > 0; i++ {
			if k := key(&before[i]); pairs[i].after < 0 && k != "" && len(waiting[k]) > 0 {
				j := waiting[k][0]
				pairs[i].after, paired[j], waiting[k] = j, true, waiting[k][1:]
			}
		}
	}
	for j := range after {
		if !paired[j] {
			pairs = append(pairs, pair{-1, j})
		}
	}
	return pairs
}

// isReordered reports whether the elements that both versions have are in another order.
func isReordered(pairs []pair) bool {
	common := slices.DeleteFunc(slices.Clone(pairs), func(p pair) bool { return p.before < 0 || p.after < 0 })
	return !slices.IsSortedFunc(common, byProposedOrder)
}

func byProposedOrder(a, b pair) int { return a.after - b.after }

// integrationComparison compares two runs of an integration.
type integrationComparison struct {
	*findings
	before, after *integrationRun
	records       []pair // without the rejected ones
}

func (f *findings) compareIntegrations(before, after *integrationRun) {
	c := integrationComparison{findings: f, before: before, after: after}
	f.compareJSON(place{field: "settings", setting: true}, before.Settings, after.Settings)
	records := pairBy(before.Records, after.Records,
		func(r *reportedRecord) string { return r.File + "\x00" + r.ID },
		func(r *reportedRecord) string { return r.Key },
		func(r *reportedRecord) string { return r.File + "\x00" + strconv.Itoa(r.Line) })
	c.records = slices.DeleteFunc(records, c.compareRejections)
	targets := pairBy(before.Targets, after.Targets,
		func(t *reportedTarget) string { return t.Name },
		func(t *reportedTarget) string { return t.Address })
	for _, t := range targets {
		c.compareTargets(t)
	}
	if isReordered(targets) {
		f.add(place{field: "targets." + fieldOrder}, rehearsalapi.Changed, before.targetNames(), after.targetNames())
	}
}

func (r *integrationRun) targetNames() (names []string) {
	for _, t := range r.Targets {
		names = append(names, t.Name)
	}
	return names
}

// record returns an empty record for one that is absent or skipped.
func (r *integrationRun) record(i int) *reportedRecord {
	if i < 0 {
		return &reportedRecord{}
	}
	return &r.Records[i]
}

// compareRejections reports whether a version rejects a record.
func (c *integrationComparison) compareRejections(p pair) bool {
	b, a := c.before.record(p.before), c.after.record(p.after)
	switch {
	case a.Stage != "" && b.Stage == "":
		c.add(a.placeOfRejection(c.nextRecord()), rehearsalapi.NowRejected, absent{}, a.Reason)
	case b.Stage != "" && a.Stage == "" && !a.hasResults():
		c.add(b.placeOfRejection(c.nextRecord()), rehearsalapi.NowSkipped, b.Reason, absent{})
	case b.Stage != "" && a.Stage == "":
		c.add(b.placeOfRejection(c.nextRecord()), rehearsalapi.NowAccepted, b.Reason, absent{})
	}
	return a.Stage != "" || b.Stage != ""
}

func (r *reportedRecord) hasResults() bool {
	for target := range r.Results {
		if elementAt(r.Results, target) != nil {
			return true
		}
	}
	return false
}

func (r *reportedRecord) placeOfRejection(record int) place {
	if target, ok := strings.CutPrefix(r.Stage, "targets."); ok {
		return place{target: target, line: r.Line, record: record}
	}
	return place{line: r.Line, record: record}
}

// compareTargets reports a changed destination even if no record of the sample reaches it.
func (c *integrationComparison) compareTargets(t pair) {
	switch {
	case t.before < 0:
		c.add(place{target: c.after.Targets[t.after].Name}, rehearsalapi.Added, absent{}, c.after.Targets[t.after].destination())
		return
	case t.after < 0:
		c.add(place{target: c.before.Targets[t.before].Name}, rehearsalapi.Removed, c.before.Targets[t.before].destination(), absent{})
		return
	}
	b, a := c.before.Targets[t.before], c.after.Targets[t.after]
	at := place{target: a.Name}
	c.compareJSON(place{target: a.Name, field: "settings", setting: true}, b.destination(), a.destination())
	endBefore, endAfter := elementAt(c.before.End, t.before), elementAt(c.after.End, t.after)
	if endBefore != nil && endAfter != nil || len(c.records) == 0 { // otherwise the records show that the file is added or removed
		c.compareJSON(at.member(a.Kind), endBefore, endAfter)
	}
	at.ordered = a.Kind == "soap" || textMember(a.Settings, "format") == "xml"
	written := c.compareRecords(at, t)
	if a.Ordered && isReordered(written) {
		c.add(at.member(fieldOrder), rehearsalapi.Changed, c.linesOf(written), c.linesOf(slices.SortedFunc(slices.Values(written), byProposedOrder)))
	}
	switch {
	case b.SuccessWhen != a.SuccessWhen, len(c.records) > 0 && (a.Late || b.Late): // also its condition can need the response
		c.omit(rehearsalapi.ReasonResponse, a.Name)
	case len(written) > 0 && (a.Custom || b.Custom):
		c.omit(rehearsalapi.ReasonOperation, "the custom writer of "+a.Name)
	}
}

// compareRecords compares the results for a target, and returns the records that have one in both versions.
func (c *integrationComparison) compareRecords(at place, target pair) (written []pair) {
	for _, p := range c.records {
		b, a := c.before.record(p.before), c.after.record(p.after)
		resultsBefore, resultsAfter := elementAt(b.Results, target.before), elementAt(a.Results, target.after)
		if resultsBefore != nil && resultsAfter != nil {
			written = append(written, p)
		}
		if bytes.Equal(resultsBefore, resultsAfter) {
			continue
		}
		at.line, at.record = cmp.Or(a.Line, b.Line), c.nextRecord()
		listBefore, _ := decoded(resultsBefore).([]any)
		listAfter, _ := decoded(resultsAfter).([]any)
		c.compareLists(at, listBefore, listAfter)
	}
	return written
}

func (c *integrationComparison) linesOf(records []pair) (lines []int) {
	for _, p := range records {
		lines = append(lines, c.before.Records[p.before].Line)
	}
	return lines
}

// destination returns the kind of a target as the only member of an object, with its settings.
func (t reportedTarget) destination() json.RawMessage {
	if t.Settings == nil {
		return encode(map[string]any{t.Kind: nil})
	}
	return encode(map[string]any{t.Kind: t.Settings})
}

// elementAt returns nil for an element that is missing, null or an empty list.
func elementAt(list []json.RawMessage, i int) json.RawMessage {
	if i >= len(list) || string(list[i]) == "null" || string(list[i]) == "[]" {
		return nil
	}
	return list[i]
}
