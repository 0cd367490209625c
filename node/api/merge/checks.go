package merge

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// checkAge adds a conflict if the target has received a later state of the source. Without it,
// the old values would count as the source's changes.
func (m *merger) checkAge() {
	var given, received int64
	var outdated string
	compare := func(key string, source, origin int64) {
		if source != 0 && source < origin && origin > received {
			outdated, given, received = key, source, origin
		}
	}
	if !m.in.Source.Partial {
		compare("", max(m.in.Source.Revision, lastChange(m.in.Source)), m.in.Origins.Latest(m.in.Source.ID).LastChange)
	}
	for _, p := range m.pairs {
		if p.source != nil && p.origin != nil && m.isSelected(p) {
			compare(p.key(), p.source.identity.Revision, p.origin.SourceRevision)
		}
	}
	if received != 0 {
		m.addSourceConflict(promotionapi.MergeItem{Source: encode(given), Target: encode(received), Related: outdated})
	}
}

// checkNames reports the creations and renames whose name another definition retains.
func (m *merger) checkNames() {
	leaving := map[*object]bool{}
	for _, p := range m.pairs {
		if p.target != nil && p.name != p.target.name {
			leaving[p.target] = true
		}
	}
	for _, p := range m.pairs {
		if other := m.target.byKey[p.kind+"/"+p.name]; other != nil && other != p.target && !leaving[other] {
			subject := p.key()
			if p.target != nil {
				subject = "cannot rename " + p.target.key() + " to " + p.name
			}
			m.fail(codeNameInUse, p.key(), "%s: another %s on this cluster has that name; rename or delete it, or promote its rename or deletion too", subject, p.kind)
		}
	}
}

// checkDuplicates turns the creation of a consumer into a conflict if one that the project lacks
// does the same work. That is how a rename appears when no ID links the two names. A channel that
// remains only because the merge does not prune is a duplicate with any service.
func (m *merger) checkDuplicates() {
	work := func(kind string, values odb.Values, anyService bool) string {
		if anyService {
			values = maps.Clone(values)
			delete(values, "/service")
		}
		return m.layouts.of(kind).workOf(kind, values)
	}
	var created []*pair
	accounted, unpruned := map[*object]bool{}, map[*object]bool{}
	for _, p := range m.pairs {
		accounted[p.target] = p.source != nil || p.name == ""
		if p.target == nil && p.name != "" && (m.in.Untracked || m.answers[p.key()] != take) {
			created = append(created, p)
		} else if p.kind == "channel" && len(p.items) > 0 && p.items[0].Cause == promotionapi.CauseNotPruned && p.items[0].Answer == "" {
			unpruned[p.target] = true
		}
	}
	remaining := map[string]string{} // keys by work
	for _, o := range m.target.all {
		if len(created) > 0 && !accounted[o] {
			remaining[work(o.kind, o.values, unpruned[o])] = o.key()
		}
	}
	if delete(remaining, ""); len(remaining) == 0 {
		return
	}
	for _, p := range created {
		switch other := cmp.Or(remaining[work(p.kind, p.values, true)], remaining[work(p.kind, p.values, false)]); {
		case other == "":
		case m.answers[p.key()] == take: // every untracked creation needs that answer, so it does not confirm a duplicate
			m.fail("invalid", p.key(), "%s would do the same work as %s; make the change in %[2]s instead, or rename that to %s and copy again", p.key(), other, p.label)
		default:
			p.items[0].Action, p.items[0].Cause, p.items[0].Related = promotionapi.MergeConflict, promotionapi.CauseDuplicate, other
		}
	}
}

// warnOfUntracked names the channels and jobs that the source may have deleted before origins were
// recorded. It does so only in a merge that records the first origin of existing code or consumers.
func (m *merger) warnOfUntracked() {
	runs := func(kind string) bool { return kind == "channel" || kind == "job" }
	paired, adopts := map[*object]bool{}, false
	for _, p := range m.pairs {
		paired[p.target] = true
		adopts = adopts || p.origin == nil && p.next != nil && p.next.Adopted && (runs(p.kind) || p.kind == KindPackage)
	}
	if !adopts || m.exact || !m.isComplete() || m.in.Origins == nil {
		return
	}
	var keys []string
	for _, o := range m.target.all {
		if runs(o.kind) && !paired[o] && !m.shared[o.id] {
			keys = append(keys, o.key())
		}
	}
	if len(keys) > 0 {
		m.out.Warnings = append(m.out.Warnings, "the source lacks "+strings.Join(keys, ", ")+
			", and no promotion of them is recorded, so no merge deletes them; delete any that an earlier promotion left behind")
	}
}

// workOf identifies what a channel or job consumes and which service it calls; empty for anything
// else. Claims already keep HTTP channels apart.
func (l layout) workOf(kind string, values odb.Values) string {
	if kind != "job" && (kind != "channel" || values["/transport"].JSON == "") {
		return ""
	}
	optional := strings.Fields("transport connection service name queue topics table where path pattern folder listen subscribe push_to cron interval at payload")
	parts := []string{kind}
	for _, pointer := range slices.Sorted(maps.Keys(values)) {
		if f := l.at(pointer); f.Required || isAddressMap(f, pointer) || slices.Contains(optional, f.Name) {
			parts = append(parts, pointer, values[pointer].JSON)
		}
	}
	return strings.Join(parts, "\n")
}

// isAddressMap reports whether a value is an entry of a map in a source's settings, such as a device's register.
func isAddressMap(f *leaf, pointer string) bool {
	return f.Type == odb.TypeMap && strings.Count(pointer, "/") > 2
}

// addRisks names the changes and site fields that a reviewer should look at.
func (m *merger) addRisks(p *pair) {
	m.addRuntimeRisks(p)
	m.addTrafficRisks(p)
	var copied, retained []string
	for _, item := range p.items {
		switch {
		case item.Cause != promotionapi.CauseSite, item.Answer != "", m.in.Answers.Values[item.ID] != nil:
		case item.Action == promotionapi.MergeCopy && string(item.Source) == masked: // a placeholder is an error instead
		case item.Action == promotionapi.MergeCopy:
			copied = append(copied, item.Field)
		case item.SourceChanged:
			retained = append(retained, item.Field)
		}
	}
	if len(copied) > 0 {
		m.out.Risks = append(m.out.Risks, promotionapi.MergeNotice{
			Code: "site_copied", Item: p.key(), Message: p.key() + " gets the source's " + strings.Join(copied, ", ") + "; check that this is right for this cluster",
		})
	}
	if len(retained) > 0 {
		m.out.Risks = append(m.out.Risks, promotionapi.MergeNotice{
			Code: "site_retained", Item: p.key(), Message: p.key() + ": the source changed " + strings.Join(retained, ", ") + ", but this cluster retains its own value",
		})
	}
}

// addTrafficRisks names a channel that becomes public, and a channel or job that stops.
func (m *merger) addTrafficRisks(p *pair) {
	if p.name == "" || p.kind != "channel" && p.kind != "job" {
		return
	}
	before := cmp.Or(p.target, p.source) // a new channel can have its security skipped
	if before.values["/security"].JSON != "" && p.values["/security"].JSON == "" {
		m.out.Risks = append(m.out.Risks, promotionapi.MergeNotice{
			Code: "security_removed", Item: p.key(), Message: p.key() + " will have no security, so it accepts callers without credentials",
		})
	}
	if p.target != nil && before.values["/enabled"].JSON != "false" && p.values["/enabled"].JSON == "false" {
		m.out.Risks = append(m.out.Risks, promotionapi.MergeNotice{
			Code: "stops_running", Item: p.key(), Message: p.key() + " will be disabled, so it no longer calls its service",
		})
	}
}
