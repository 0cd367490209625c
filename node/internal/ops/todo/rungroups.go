package todo

import (
	"maps"
	"slices"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// maxRunsRead is the most runs that one query reads.
const maxRunsRead = 500

// groupRuns merges the counts that differ only in the version of their code. It returns the oldest groups,
// as many as a list can have.
func (l *listing) groupRuns(counts []odb.WorkflowCount) []odb.WorkflowCount {
	merged := map[odb.WorkflowStatus]odb.WorkflowCount{}
	for _, c := range counts {
		c.Hash = ""
		before := merged[c.WorkflowStatus]
		c.Runs += before.Runs
		c.Oldest = instant.Earliest(c.Oldest, before.Oldest)
		merged[c.WorkflowStatus] = c
	}
	groups := slices.SortedFunc(maps.Values(merged), func(a, b odb.WorkflowCount) int { return a.Oldest.Compare(b.Oldest) })
	listed := min(len(groups), todoapi.MaxItems)
	l.omit(len(groups) - listed)
	return groups[:listed]
}

// itemOfRuns returns an item without its runs.
func itemOfRuns(group odb.WorkflowCount, kind, action string) todoapi.TodoItem {
	return todoapi.TodoItem{
		Kind:    kind,
		Subject: group.Workflow,
		Count:   group.Runs,
		Since:   group.Oldest,
		Action:  action,
		Role:    odb.Operator,
		Step:    group.Step,
		Service: group.Workflow,
	}
}
