package project

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/odb"
)

// Rollback is [odb.PlanTo], except that pub/sub clients retain their own subscriptions and what
// those need: the client, its patterns and its credential. The warnings name what is not rolled back.
func Rollback(current, target *odb.Snapshot) (planned []odb.PlannedChange, warnings []string) {
	r := rollback{current: current, target: target, defs: map[string]odb.Definition{}}
	for d := range target.All() {
		r.defs[d.ID] = d
	}
	for _, client := range odb.Each[*odb.PubSubSpec](current) {
		if warning := r.retainSubscriptions(client); warning != "" {
			warnings = append(warnings, warning)
		}
	}
	if r.changed {
		target, _ = odb.NewSnapshot(target.Revision(), slices.Collect(maps.Values(r.defs))) //nolint:errcheck // only definitions of a newer release can be unreadable
	}
	return odb.PlanTo(current, target), warnings
}

type rollback struct {
	current, target *odb.Snapshot
	defs            map[string]odb.Definition // the result, by ID
	changed         bool
}

func (r *rollback) retainSubscriptions(now odb.Named[*odb.PubSubSpec]) (warning string) {
	active := slices.DeleteFunc(slices.Clone(now.S.Subscribed), func(topic string) bool { return !topics.Matches(now.S.Subscribe, topic) })
	d, existed := r.defs[now.ID]
	if !existed {
		if len(active) == 0 || !r.retainClient(now) {
			return ""
		}
		return fmt.Sprintf("pubsub %s and its credential are retained, because the client has subscribed to %s; delete them to end its access", now.Name, strings.Join(active, ", "))
	}
	earlier, ok := odb.Find[*odb.PubSubSpec](r.target, d.Kind, d.Name)
	if !ok {
		return ""
	}
	spec := *earlier
	spec.Subscribed = now.S.Subscribed
	ended := slices.DeleteFunc(active, func(topic string) bool {
		return topics.Matches(earlier.Subscribe, topic) || strings.Contains(topic, "*") // as a pattern, it would permit other topics
	})
	if len(ended) > 0 {
		spec.Subscribe = slices.Concat(earlier.Subscribe, ended)
		warning = fmt.Sprintf("pubsub %s: %s is added to subscribe, because the client has subscribed to it; remove it to end that subscription", d.Name, strings.Join(ended, ", "))
	}
	if warning != "" || !slices.Equal(spec.Subscribed, earlier.Subscribed) {
		r.set(d, &spec)
	}
	return warning
}

// retainClient adds a client that the target lacks, instead of a deleted one with its name or
// credential. It fails if the rollback returns either to another client that still exists.
func (r *rollback) retainClient(now odb.Named[*odb.PubSubSpec]) bool {
	credential, _ := r.current.Get("security", now.S.Security)
	name := cmp.Or(r.defs[credential.ID].Name, credential.Name)
	var replaced []string
	for _, other := range odb.Each[*odb.PubSubSpec](r.target) {
		if other.Name == now.Name || name != "" && other.S.Security == name {
			replaced = append(replaced, other.ID)
		}
	}
	if slices.ContainsFunc(r.current.List(now.Kind), func(d odb.Definition) bool { return slices.Contains(replaced, d.ID) }) {
		return false
	}
	for _, id := range replaced {
		delete(r.defs, id)
	}
	r.retain(now.Definition)
	return true
}

// retain adds a current definition, and whatever it refers to that the target lacks.
func (r *rollback) retain(d odb.Definition) {
	r.defs[d.ID] = d
	spec, err := odb.Decode(d.Kind, d.Spec)
	if err != nil {
		return
	}
	odb.MapRefs(spec, func(kind, name string) string {
		needed, exists := r.current.Get(kind, name)
		if _, named := r.target.Get(kind, name); exists && !named && r.defs[needed.ID].ID == "" {
			r.retain(needed)
		}
		return cmp.Or(r.defs[needed.ID].Name, name)
	})
	r.set(d, spec)
}

func (r *rollback) set(d odb.Definition, spec odb.Spec) {
	if encoded, err := odb.Encode(spec); err == nil {
		d.Spec = encoded
	}
	r.defs[d.ID], r.changed = d, true
}
