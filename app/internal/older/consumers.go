package older

import (
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// checkQueues rejects a change that could end a client's subscription, and reports one that orphans a backlog.
func (p *plan) checkQueues(c odb.Change, after *odb.Snapshot) {
	if old, now, ok := versions[*odb.PubSubSpec](c, p.snap, after); ok {
		if lost := removed(old.Topics, now.Topics); lost != "" {
			p.fail("subscription", c.Key()+"/topics", "this would end the subscription to %s; retain the field, or change it on the cluster", lost)
		}
		if lost := removed(old.Subscribe, now.Subscribe); lost != "" && len(old.Subscribed) > 0 {
			p.fail("subscription", c.Key()+"/subscribe", "removing %s could end the client's own subscriptions; retain the field, or change it on the cluster", lost)
		}
	}
	if old, now, ok := versions[*odb.ChannelSpec](c, p.snap, after); ok && old.Queued() && !now.Queued() {
		p.result.Risks = append(p.result.Risks, notice("backlog", c.Key(), "its waiting messages would no longer be delivered; check that it has none"))
	}
}

// versions returns a spec before and after a change, if both exist and are an S.
func versions[S odb.Spec](c odb.Change, before, after *odb.Snapshot) (old, now S, ok bool) {
	old, existed := odb.Find[S](before, c.Kind, c.Name)
	now, exists := odb.Find[S](after, c.Kind, c.Name)
	return old, now, existed && exists
}

func removed(before, after []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(before), func(entry string) bool { return slices.Contains(after, entry) }), ", ")
}

// checkDuplicates finds the new consumers that could be renamed ones. The merge recognizes only
// identical work, but a folder can differ between clusters, and a rename can come with an edit.
func (p *plan) checkDuplicates(after *odb.Snapshot) {
	unmatched := map[string][]odb.Definition{} // by trigger
	for d := range p.snap.All() {
		if trigger, _ := consumer(p.snap, d.Kind, d.Name); trigger != "" && !p.inProject[d.Key()] {
			unmatched[trigger] = append(unmatched[trigger], d)
		}
	}
	for i := range p.result.Items {
		item := &p.result.Items[i]
		if item.Op != odb.Create || item.Field != "" || item.Action != api.MergeCopy {
			continue
		}
		trigger, service := consumer(after, item.Kind, item.Name)
		var names []string
		for _, d := range unmatched[trigger] {
			if _, other := consumer(p.snap, d.Kind, d.Name); other == service && !slices.Contains(p.in.Answers.Take, item.ID) {
				item.Action, item.Cause, item.Related = api.MergeConflict, api.CauseDuplicate, d.Key()
			}
			names = append(names, d.Name)
		}
		if item.Action == api.MergeCopy && len(names) > 0 {
			p.result.Risks = append(p.result.Risks, notice(codePossibleDuplicate, item.ID,
				"if this is a renamed %s, both would run; rename it on this cluster first (candidates: %s)", item.Kind, textlimit.Prefix(strings.Join(names, ", "), 500)))
		}
	}
}

// consumer returns what triggers a job or a channel, and the service that it calls. The trigger is
// empty for anything else, and for HTTP channels, of which only one receives a request.
func consumer(snap *odb.Snapshot, kind, name string) (trigger, service string) {
	if job, ok := odb.Find[*odb.JobSpec](snap, kind, name); ok {
		return kind, job.Service
	}
	if channel, ok := odb.Find[*odb.ChannelSpec](snap, kind, name); ok && channel.Transport != "http" {
		return channel.Transport, channel.Service
	}
	return "", ""
}
