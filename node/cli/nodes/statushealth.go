package nodes

import (
	"strings"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/healthapi"
)

// healthTable prints the state and the findings.
func healthTable(o *screen.Screen, h *healthapi.ClusterHealth) {
	if h == nil {
		return
	}
	text := h.State
	if !h.Since.IsZero() {
		text += " since " + screen.LocalTime(h.Since)
	}
	if len(h.Unchecked) > 0 {
		text += "; not fully checked: " + strings.Join(h.Unchecked, ", ")
	}
	o.Columns([][]screen.Cell{{screen.Styled(screen.Dim, "health  "), screen.Styled(healthStyle(h.State), text)}})
	var rows [][]screen.Cell
	for _, f := range h.Findings {
		if f.Condition != healthapi.ConditionInactive { // the table of problems has those, by node
			rows = append(rows, screen.Row(screen.Styled(healthStyle(f.Severity), f.Severity), f.Rule, screen.LocalTime(f.Since), findingText(f)))
		}
	}
	if len(rows) == 0 {
		return
	}
	o.Line("")
	o.Table([]string{"SEVERITY", "RULE", "SINCE", "FINDING"}, rows)
	if h.Omitted > 0 {
		o.Line("and %d more", h.Omitted)
	}
}

func findingText(f healthapi.Finding) string {
	text := f.Message
	if f.Detail != "" {
		text = strings.TrimSuffix(text, ".") + ": " + f.Detail
	}
	if f.Affected != nil {
		text += " (affects " + f.Affected.String() + ")"
	}
	if f.CausedBy != "" {
		// The detail can quote a failure with another cause.
		text += " (no separate alert during the incident of connection " + f.CausedBy + ")"
	}
	return text
}

func healthStyle(state string) screen.Style {
	switch state {
	case healthapi.HealthOK:
		return screen.Green
	case healthapi.HealthCritical:
		return screen.Red
	}
	return screen.Yellow
}
