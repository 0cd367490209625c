package rejoin

import (
	"regexp"
	"strconv"
	"strings"

	"signalbox.internal/node/api/base"
)

// reportPrefix starts the stored report of a completed merge.
const reportPrefix = "Review the audit log and any dead letters, then run signalbox odb accept. "

// causeParams names the parameter of [base.CauseReplicaMerged] for each category.
var causeParams = map[category]string{
	accessChanges:    "access",
	discardedActions: "actions",
	deadLetters:      "dead_letters",
	queuedMessages:   "queued",
	duplicates:       "duplicates",
	mergedKeys:       "keys",
	repeatedKeys:     "repeated_keys",
	repeatedMessages: "repeated_messages",
	repeatedRuns:     "repeated_runs",
	workflowRuns:     "workflow_runs",
	positions:        "positions",
	grants:           "grants",
}

var reportedCount = regexp.MustCompile(`: (\d+)\.`)

// CauseOf sums the counts in one or more reports of merges. It returns nil if the text has no report.
func CauseOf(reports string) *base.Cause {
	if !strings.Contains(reports, reportPrefix) {
		return nil
	}
	sums := map[string]int{}
	for _, at := range reportedCount.FindAllStringSubmatchIndex(reports, -1) {
		n, _ := strconv.Atoi(reports[at[2]:at[3]]) // digits
		for label, param := range causeParams {
			if strings.HasSuffix(reports[:at[0]], string(label)) {
				sums[param] += n
			}
		}
	}
	cause := &base.Cause{Code: base.CauseReplicaMerged, Params: map[string]string{}}
	for param, n := range sums {
		cause.Params[param] = strconv.Itoa(n)
	}
	return cause
}
