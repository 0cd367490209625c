package health

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

// observePause reports the cluster's pause, and removes the findings that are only its effects.
func (e *evaluation) observePause() {
	p := e.snap.Pause()
	if !p.Active() {
		return
	}
	e.findings = slices.DeleteFunc(e.findings, e.causedByPause)
	o := observe(healthapi.ConditionPaused, kindCluster, e.cluster, "The cluster is paused because "+p.Reason+".")
	o.Since, o.Cause = p.Since, pause.CauseOf(p.Reason)
	e.add(o)
}

func (e *evaluation) causedByPause(f healthapi.Finding) bool {
	switch f.Condition {
	case healthapi.ConditionJobLate:
		return e.snap.CheckResumed(f.Kind, f.Name) != nil
	case healthapi.ConditionChannelDown, healthapi.ConditionRedis:
		return strings.Contains(f.Detail, odb.PausedText) // nodes exchange only the reason
	}
	return false
}
