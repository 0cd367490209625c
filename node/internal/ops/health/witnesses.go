package health

import (
	"strings"

	"signalbox.internal/node/wire/healthapi"
)

// Witnesses returns the names of the nodes on which each connection was down in the latest evaluation, by
// KIND/NAME. It omits those that were down on all reporting nodes. The caller must not modify the result.
func (m *Monitor) Witnesses() map[string][]string {
	if last := m.latest(); last != nil {
		return last.witnesses
	}
	return nil
}

// WhyUncheckedAlert is [WhyUnchecked] for an alert that fired with the given [Monitor.Witnesses]. It is also
// unchecked while none of them responds.
func WhyUncheckedAlert(gaps []healthapi.HealthGap, condition, object string, witnesses []string) string {
	if why := WhyUnchecked(gaps, condition, object); why != "" || condition != healthapi.ConditionConnectionDown {
		return why
	}
	var reasons []string
	for _, name := range witnesses {
		why := WhyUnchecked(gaps, condition, kindNode+"/"+name)
		if why == "" {
			return ""
		}
		reasons = append(reasons, why)
	}
	return strings.Join(reasons, "; ")
}
