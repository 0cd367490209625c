package admin

import (
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/odb"
)

// seesServiceErrors reports whether the caller may list the message log, which has the same errors.
func (c *call) seesServiceErrors() bool { return c.who.role.Includes(odb.Support) }

// visibleRun withholds the error of a run's last attempt. A run that is planned again retains it.
func (c *call) visibleRun(r odb.Run) odb.Run {
	failed := slices.Contains([]odb.RunState{odb.RunFailed, odb.RunTimedOut, odb.RunPlanned}, r.State) && !r.Started.IsZero()
	if failed && r.Reason != "" && !r.Own && !c.seesServiceErrors() {
		r.Reason = health.Withheld
	}
	return r
}

// visibleDetail withholds a service's error from callers who may not read the message log.
func (c *call) visibleDetail(condition, detail string) string {
	if detail != "" && health.QuotesService(condition) && !c.seesServiceErrors() {
		return health.Withheld
	}
	return detail
}

// visibleFindings returns a copy, because all callers share the findings.
func (c *call) visibleFindings(findings []api.Finding) []api.Finding {
	findings = slices.Clone(findings)
	for i, f := range findings {
		findings[i].Detail = c.visibleDetail(f.Condition, f.Detail)
	}
	return findings
}

func (c *call) visibleAlerts(alerts api.Alerts) api.Alerts {
	alerts.Items = slices.Clone(alerts.Items)
	for i, alert := range alerts.Items {
		alerts.Items[i].Detail = c.visibleDetail(alert.Condition, alert.Detail)
	}
	return alerts
}
