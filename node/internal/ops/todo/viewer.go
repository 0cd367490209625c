package todo

import (
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/todoapi"
)

// onlyCounts reduces items to what findings and summaries show a viewer, and merges those that are then equal.
// It names the fields to retain, so that a new field is hidden by default.
func onlyCounts(items []todoapi.TodoItem) []todoapi.TodoItem {
	out := []todoapi.TodoItem{}
	positions := map[string]int{}
	for _, item := range items {
		id := idOf(item, "")
		if i, ok := positions[id]; ok {
			out[i].Count += item.Count
			out[i].Since = instant.Earliest(out[i].Since, item.Since)
			continue
		}
		positions[id] = len(out)
		out = append(out, todoapi.TodoItem{
			ID:      id,
			Kind:    item.Kind,
			Subject: item.Subject,
			Count:   item.Count,
			Since:   item.Since,
			Action:  item.Action,
			Role:    item.Role,
			Reason:  item.Reason,
			Step:    item.Step,
		})
	}
	return out
}
