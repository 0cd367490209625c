package rejoin

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// category labels a count in the finding. Nodes store and exchange only that text, so a label must not change.
type category string

const (
	accessChanges    category = "Access changes"
	discardedActions category = "Discarded actions"
	deadLetters      category = "Dead letters"
	queuedMessages   category = "Queued messages"
	duplicates       category = "Skipped duplicates"
	mergedKeys       category = "Merged once keys"
	repeatedKeys     category = "Once keys run twice"
	repeatedMessages category = "Messages that may repeat"
	repeatedRuns     category = "Job runs that may repeat"
	workflowRuns     category = "Workflow runs with discarded progress"
	positions        category = "Discarded positions"
	grants           category = "Discarded OAuth tokens"
)

// counts is the result of a step or of a whole merge.
type counts map[category]int64

func (c counts) String() string {
	var text strings.Builder
	for _, label := range slices.Sorted(maps.Keys(c)) {
		fmt.Fprintf(&text, "%s: %d. ", label, c[label])
	}
	return text.String()
}
