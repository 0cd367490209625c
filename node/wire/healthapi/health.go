// Package healthapi declares the findings and conditions of the health model.
package healthapi

import (
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
)

// The values of [ClusterHealth.State]. The last two are also the severities of findings and alerts.
const (
	HealthOK       = "ok"
	HealthWarning  = "warning"
	HealthCritical = "critical"
)

// The values of [Finding.Condition].
const (
	ConditionConnectionDown    = "connection_down"         // kind outgoing
	ConditionConnectionMissing = "connection_missing"      // kind service: its code uses an undefined connection
	ConditionNodeDown          = "node_down"               // kind node
	ConditionNodeDrained       = "node_drained"            // kind node: drained or in maintenance
	ConditionErrorRate         = "error_rate"              // kind service or channel; the value is a percentage
	ConditionUnresolved        = "unresolved"              // kind service, or channel if none was called; the value is a number of messages
	ConditionJobFailed         = "job_failed"              // kind job; the value is the number of consecutive failures
	ConditionJobLate           = "job_late"                // kind job; the value is in seconds
	ConditionBacklog           = "backlog"                 // kind channel; the value is a number of messages
	ConditionChannelSilent     = "channel_silent"          // kind channel
	ConditionChannelDown       = "channel_down"            // kind channel: no node consumes its messages
	ConditionCertificate       = base.ConditionCertificate // kind certificate, node or cluster; the value is the days left
	ConditionDisk              = "disk"                    // kind node; the value is the percentage used
	ConditionBackupAge         = "backup_age"              // kind cluster; the value is in days
	ConditionBackupFailed      = "backup_failed"           // kind backup: a run, its retention or a test restore failed, or the schedule is paused
	ConditionODB               = "odb"                     // kind cluster: unavailable, behind, read-only, or a replica has stopped
	ConditionRedis             = "redis"                   // kind cluster
	ConditionInactive          = "inactive"                // any kind: a node could not activate the definition
	ConditionPaused            = "paused"                  // kind cluster: a restore or salvage has paused it

	ConditionCredentialsRejected = "credentials_rejected" //nolint:gosec // kind outgoing: an HTTP server responds with 401 or 403
	ConditionLatency             = "latency"              // kind channel; the value is the 95th percentile in seconds
	ConditionRejectedRequests    = "rejected_requests"    // kind channel; the value is a percentage
	ConditionSignInReused        = "sign_in_reused"       // kind account: a renewal secret was used twice
	ConditionReadingsLost        = "readings_lost"        // kind channel
	ConditionMessagesLost        = "messages_lost"        // kind channel
	ConditionReadingsDegraded    = "readings_degraded"    // kind channel
	ConditionUnknownOutcome      = "unknown_outcome"      // kind service or cluster: the number of operations to settle
	ConditionInputChanged        = "input_changed"        // kind service: an integration's input lacks expected fields
	ConditionDecisionNeeded      = "decision_needed"      // kind service: an integration's targets may have wrong data
	ConditionUpgradeFailed       = "upgrade_failed"       // kind cluster: the last upgrade failed or was rolled back

	ConditionWorkflowParked  = "workflow_parked"  // kind service: the number of runs that need an operator's decision
	ConditionWorkflowPaused  = "workflow_paused"  // kind service: the number of runs that a restore has paused
	ConditionWorkflowOverdue = "workflow_overdue" // kind service: the number of runs that should have continued
)

// ClusterHealth is the health model that the console, status, metrics and alerts share.
type ClusterHealth struct {
	State     string    `json:"state" jsonschema:"ok, warning or critical: the highest severity among the findings"`
	Since     time.Time `json:"since,omitzero" jsonschema:"when the cluster entered this state, as observed by the responding node"`
	Findings  []Finding `json:"findings" jsonschema:"conditions that need attention, the most severe first"`
	Omitted   int       `json:"omitted,omitempty" jsonschema:"number of further findings that exceed the size limit"`
	Unchecked []string  `json:"unchecked,omitempty" jsonschema:"conditions that could not be fully evaluated, for example because the ODB or a node is unavailable"`

	Gaps []HealthGap `json:"gaps,omitempty" jsonschema:"why the conditions in unchecked could not be fully evaluated"`
}

// HealthGap is one reason why conditions could not be fully evaluated.
type HealthGap struct {
	Conditions []string `json:"conditions"`
	Object     string   `json:"object,omitempty" jsonschema:"KIND/NAME of the only affected object; absent if any object may be affected"`
	Reason     string   `json:"reason"`
}

// Finding is an alert rule whose condition currently holds for one object.
type Finding struct {
	Rule       string    `json:"rule" jsonschema:"name of the built-in rule or alert definition"`
	Condition  string    `json:"condition" jsonschema:"what the rule checks, such as connection_down or error_rate"`
	Severity   string    `json:"severity" jsonschema:"warning or critical"`
	Kind       string    `json:"kind" jsonschema:"kind of the affected definition, or node or cluster"`
	Name       string    `json:"name" jsonschema:"name of the affected object"`
	Since      time.Time `json:"since" jsonschema:"when the condition started, or was first observed"`
	Message    string    `json:"message" jsonschema:"one English sentence that names the object and the condition"`
	Detail     string    `json:"detail,omitempty" jsonschema:"the underlying error, if any"`
	Value      float64   `json:"value,omitempty" jsonschema:"the measured value, in the unit of the condition's threshold"`
	ForSeconds float64   `json:"for_seconds,omitempty" jsonschema:"how long the condition must hold before an alert fires"`
	NoAlert    bool      `json:"no_alert,omitempty" jsonschema:"the finding is shown but never fires an alert"`

	Latest time.Time `json:"latest,omitzero" jsonschema:"of a finding that lists events, such as gaps: when the latest one started"`

	Affected *Affected `json:"affected,omitempty" jsonschema:"of a connection: the channels and jobs that depend on it"`
	CausedBy string    `json:"caused_by,omitempty" jsonschema:"the connection whose incident covers this finding, which therefore has no_alert"`
	Planned  string    `json:"planned,omitempty" jsonschema:"restart or upgrade, if one that is on schedule explains this finding, which is therefore a warning with no_alert"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the detail; only some conditions have one"`
}

// Affected lists the channels and jobs that depend on a connection.
type Affected struct {
	Channels []string `json:"channels,omitempty" jsonschema:"at most 25"`
	Jobs     []string `json:"jobs,omitempty" jsonschema:"at most 25"`
	Omitted  int      `json:"omitted,omitempty" input:"loss" jsonschema:"number of further channels and jobs"`
}

// String returns one line, such as "channels a, b; jobs c", or "" for nil.
func (a *Affected) String() string {
	if a == nil {
		return ""
	}
	var parts []string
	if len(a.Channels) > 0 {
		parts = append(parts, "channels "+strings.Join(a.Channels, ", "))
	}
	if len(a.Jobs) > 0 {
		parts = append(parts, "jobs "+strings.Join(a.Jobs, ", "))
	}
	if a.Omitted > 0 {
		parts = append(parts, fmt.Sprintf("and %d more", a.Omitted))
	}
	return strings.Join(parts, "; ")
}
