package odb

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"signalbox.internal/odb/message"
)

var alertWaitTooLong = message.Template{Code: "setting_max", Text: "{value} is out of range; must be at most {max}"}

var (
	alertPercentage     = message.Template{Code: "alert_percentage", Text: "{value} is out of range; must be a percentage between 0 and 100"}
	alertPatterns       = message.Template{Code: "alert_patterns", Text: "has {count} patterns; at most {max} are allowed, so use * to match several names"}
	alertPatternEmpty   = message.Template{Code: "alert_pattern_empty", Text: "is empty; enter a name or a pattern such as orders.*"}
	alertPatternInvalid = message.Template{
		Code: "alert_pattern_invalid",
		Text: "{value} cannot match a name; give one name per item, without its kind, and use only * as a wildcard",
	}
)

// AlertSpec is a rule of the health model. A definition with the name of a built-in rule
// replaces that rule; any other name adds a rule.
type AlertSpec struct {
	Condition   string   `json:"condition" title:"Condition" help:"What the rule checks. A definition with the name of a built-in rule replaces that rule." enum:"connection_down,connection_missing,node_down,node_drained,error_rate,unresolved,job_failed,job_late,backlog,channel_silent,channel_down,certificate,certificate_renewal,disk,backup_age,backup_failed,odb,redis,inactive,credentials_rejected,latency,rejected_requests,paused,sign_in_reused,unknown_outcome,messages_lost,readings_lost,readings_degraded,input_changed,workflow_parked,workflow_paused,workflow_overdue,upgrade_failed,workflow_failed,notifier_failed,backup_local,remembered_keys,decision_needed" required:"true" class:"site"`
	Threshold   float64  `json:"threshold" title:"Threshold" help:"The value at which the condition holds; 0 uses the built-in rule's value. error_rate, rejected_requests, remembered_keys and disk: percent. unresolved and backlog: messages. workflow_failed: runs. job_late and latency: seconds. certificate: days left. backup_age: days." when:"condition=error_rate,unresolved,job_late,backlog,certificate,disk,backup_age,latency,rejected_requests,workflow_failed,remembered_keys" min:"0" max:"1000000000" class:"site"`
	For         Duration `json:"for" title:"Alert after" help:"How long the condition must hold before an alert fires. The finding is shown immediately." example:"5m" class:"site"`
	Severity    string   `json:"severity" title:"Severity" help:"The severity of the rule's findings and alerts." enum:"warning,critical" default:"warning" class:"site"`
	Objects     []string `json:"objects" title:"Objects" help:"Names of the objects to check, where * matches any text and a leading ! excludes. Defaults to all objects." example:"orders.*, !orders.test" class:"site"`
	Notify      bool     `json:"notify" title:"Fire alerts" help:"If disabled, findings are shown but never fire an alert." default:"true" class:"site"`
	Enabled     bool     `json:"enabled" title:"Enabled" help:"A disabled rule is not evaluated." default:"true" class:"site"`
	Description string   `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"site"`

	bindings
}

// The limits of an alert rule.
const (
	maxAlertPatterns = 100
	maxAlertDelay    = Duration(30 * 24 * time.Hour)
)

// Validate checks percentages, the delay and the name patterns.
func (s *AlertSpec) Validate() Faults {
	var f Faults
	isPercentage := slices.Contains([]string{"error_rate", "rejected_requests", "remembered_keys", "disk"}, s.Condition)
	if isPercentage && s.Threshold > 100 {
		f.Report("/threshold", alertPercentage.New("value", fmt.Sprintf("%g", s.Threshold)))
	}
	if s.For > maxAlertDelay {
		f.Report("/for", alertWaitTooLong.New("value", s.For.String(), "max", "30d"))
	}
	if len(s.Objects) > maxAlertPatterns {
		f.Report("/objects", alertPatterns.New("count", strconv.Itoa(len(s.Objects)), "max", strconv.Itoa(maxAlertPatterns)))
		return f
	}
	for i, pattern := range s.Objects {
		name := strings.TrimPrefix(pattern, "!")
		switch at := fmt.Sprintf("/objects/%d", i); {
		case strings.TrimSpace(name) == "":
			f.Report(at, alertPatternEmpty.New())
		case utf8.RuneCountInString(name) > MaxName:
			f.Add(at, "has more than %d characters", MaxName)
		case strings.ContainsAny(name, "/,?[]{}!"):
			f.Report(at, alertPatternInvalid.New("value", strconv.Quote(pattern)))
		}
	}
	return f
}
