package health

import (
	"slices"
	"strings"

	"signalbox.internal/cluster"
	"signalbox.internal/node/wire/healthapi"
)

const odbUnreadable = "the ODB cannot be read"

// WhyUnchecked returns why a condition could not be evaluated for an object, given as KIND/NAME.
// It is empty if the absence of a finding means that the condition does not hold.
func WhyUnchecked(gaps []healthapi.HealthGap, condition, object string) string {
	var reasons []string
	for _, g := range gaps {
		if slices.Contains(g.Conditions, condition) && (g.Object == "" || g.Object == object) {
			reasons = appendNew(reasons, g.Reason)
		}
	}
	return strings.Join(reasons, "; ")
}

// uncheckedConditions returns the sorted conditions that have a gap.
func uncheckedConditions(gaps []healthapi.HealthGap) (all []string) {
	for _, g := range gaps {
		all = append(all, g.Conditions...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// skip notes conditions that cannot be fully evaluated for any object.
func (e *evaluation) skip(reason string, conditions ...string) {
	e.skipObject("", reason, conditions...)
}

func (e *evaluation) skipObject(object, reason string, conditions ...string) {
	gap := healthapi.HealthGap{Object: object, Reason: reason}
	for _, c := range conditions {
		if len(e.rules[c]) > 0 {
			gap.Conditions = appendNew(gap.Conditions, c)
		}
	}
	if len(gap.Conditions) > 0 {
		e.gaps = append(e.gaps, gap)
	}
}

// whyNoReport describes a node that has no report.
func (n nodeReport) whyNoReport() string {
	if n.State == cluster.Down {
		return "node " + n.Name + " is down"
	}
	return "node " + n.Name + " is not responding"
}
