package todo

import (
	"context"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// addSettings adds an item for each undecided pin or integration, and for each definition that breaks a rule.
func (l *listing) addSettings(ctx context.Context) error {
	settings, err := l.Settings(ctx, l.Snapshot())
	for _, s := range settings {
		role := odb.Developer
		if merge.IsProtected(s.Definition.Kind) {
			role = odb.Admin
		}
		l.add(todoapi.TodoItem{
			Kind:    todoapi.KindSetting,
			Subject: s.Definition.Name,
			Count:   int64(1 + len(s.Further)),
			Action:  todoapi.ActionReview,
			Role:    role,
			Reason:  s.Code,
			Detail:  s.Reason,
			Setting: &todoapi.TodoSetting{
				Kind: s.Definition.Kind, Field: s.Field, Pinned: s.Pinned, Adoptable: s.Safe != "", Other: s.Other, Integrations: s.Integrations,
			},
		}, s.Definition.ID+s.Field)
	}
	return err
}
