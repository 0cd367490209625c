package admin

import (
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/health"
)

// visibleDetail withholds a service's error from callers who may not read the message log.
func visibleDetail(c *endpoint.Call, condition, detail string) string {
	if detail != "" && health.QuotesService(condition) && !c.SeesServiceErrors() {
		return health.Withheld
	}
	return detail
}

// visibleFindings returns a copy, because all callers share the findings.
func visibleFindings(c *endpoint.Call, findings []api.Finding) []api.Finding {
	findings = slices.Clone(findings)
	for i, f := range findings {
		findings[i].Detail = visibleDetail(c, f.Condition, f.Detail)
	}
	return findings
}

func visibleAlerts(c *endpoint.Call, alerts api.Alerts) api.Alerts {
	alerts.Items = slices.Clone(alerts.Items)
	for i, alert := range alerts.Items {
		alerts.Items[i].Detail = visibleDetail(c, alert.Condition, alert.Detail)
	}
	return alerts
}
