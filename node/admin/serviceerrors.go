package admin

import (
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/health"
)

// visibleFindings returns a copy, because all callers share the findings.
func visibleFindings(c *endpoint.Call, findings []api.Finding) []api.Finding {
	if c.SeesServiceErrors() {
		return findings
	}
	findings = slices.Clone(findings)
	for i, f := range findings {
		findings[i].Detail = health.RestrictedDetail(f.Condition, f.Detail)
	}
	return findings
}
