package health

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

// observeUnresolved counts the failed messages that await a resend or discard, by service.
func (e *evaluation) observeUnresolved() {
	for _, name := range e.counted.Missing {
		if !slices.ContainsFunc(e.nodes, func(n nodeReport) bool { return n.Name == name && n.Joining }) {
			e.skip(e.whyUncounted(name), healthapi.ConditionUnresolved)
		}
	}
	counts, oldest, logged := map[[2]string]int{}, map[[2]string]time.Time{}, map[[2]string]string{}
	for _, c := range e.unresolved {
		key := [2]string{"service", c.Service}
		if c.Service == "" && c.Channel != "" {
			key = [2]string{"channel", c.Channel}
		} else if c.Service == "" {
			key = [2]string{kindCluster, e.cluster}
		}
		counts[key], oldest[key] = counts[key]+c.Messages, instant.Earliest(oldest[key], c.Oldest)
		logged[key] = c.Error
	}
	details := e.countRetained(counts)
	for key, n := range counts {
		subject := map[string]string{"service": "Service", "channel": "Channel", kindCluster: "Cluster"}[key[0]]
		o := observe(healthapi.ConditionUnresolved, key[0], key[1], fmt.Sprintf("%s %s has %s.", subject, key[1], plural(int64(n), "unresolved message")))
		o.Value, o.Detail = float64(n), cmp.Or(details[key], logged[key])
		o.crossed = func(threshold float64) time.Time {
			if threshold > 1 {
				return time.Time{}
			}
			return oldest[key]
		}
		e.add(o)
	}
}

// whyUncounted describes a node, or the ODB, whose unresolved messages are unknown.
func (e *evaluation) whyUncounted(name string) string {
	switch i := slices.IndexFunc(e.nodes, func(n nodeReport) bool { return n.Name == name }); {
	case i < 0:
		return odbUnreadable
	case !e.nodes[i].reported:
		return e.nodes[i].whyNoReport()
	}
	return "node " + name + " has not finished counting its unresolved messages"
}

// countRetained adds the failed messages that sources retain but the message log does not have,
// such as files whose records have expired. It returns the newest error of each source whose
// messages all count for the service; any other source's may be of one that counts for the channel.
func (e *evaluation) countRetained(counts map[[2]string]int) map[[2]string]string {
	retained, details := map[[2]string]int{}, map[[2]string]string{}
	for name, all := range e.channels {
		spec, ok := odb.Find[*odb.ChannelSpec](e.snap, "channel", name)
		if !ok {
			continue
		}
		key, dead, ofChannel := [2]string{"service", spec.Service}, 0, counts[[2]string{"channel", name}]
		for _, c := range all { // nodes usually share the source
			dead = max(dead, c.Dead)
			if ofChannel == 0 {
				details[key] = max(details[key], c.DeadError)
			}
		}
		if dead -= ofChannel; dead > 0 {
			retained[key] += dead
		}
	}
	for key, n := range retained {
		counts[key] = max(counts[key], n)
	}
	return details
}
