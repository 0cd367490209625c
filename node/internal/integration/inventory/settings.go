package inventory

import (
	"context"
	"slices"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/storage/adoption"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// Settings returns what an upgrade has left for a person to decide: each integration that runs code without the
// corrections of this release, and as one entry all whose empty values no longer erase. skip reports whether a user
// has dismissed an entry.
func (c *Cache) Settings(ctx context.Context, snap *odb.Snapshot, sources Sources, skip func(adoption.Setting) bool) ([]adoption.Setting, error) {
	all, err := c.List(ctx, snap, sources)
	var settings, retaining []adoption.Setting
	for _, in := range all {
		switch s := in.setting(); {
		case s.Code == "" || skip(s):
		case s.Code == todoapi.SettingEmptyRetains:
			retaining = append(retaining, s)
		default:
			settings = append(settings, s)
		}
	}
	if len(retaining) == 0 {
		return settings, err
	}
	group := retaining[0]
	for _, s := range retaining[1:] {
		group.Integrations = append(group.Integrations, s.Integrations...)
		group.Further = append(group.Further, s.Definition)
	}
	group.Reason = "in the upserts and updates of " + endpoint.Shorten(group.Integrations) +
		", an empty value now retains the stored one; set on_empty: erase on each table where it should store NULL"
	return append(settings, group), err
}

// setting has no code if the integration needs no decision.
func (in *Integration) setting() adoption.Setting {
	s := adoption.Setting{Definition: in.Services[0].Definition, Field: "package", Pinned: true, Integrations: []string{in.Name}}
	switch {
	case in.Outdated:
		s.Code = todoapi.SettingMapperCode
		s.Reason = "the former mapper generated its code, which can store wrong values; edit and save it, or convert it with signalbox generate --force"
	case in.rejection != "" && in.importsModel:
		s.Code, s.Pinned = todoapi.SettingRejectedYAML, false
		s.Reason = "it cannot run until this is corrected: " + in.rejection
	case in.rejection != "":
		s.Code, s.Pinned = todoapi.SettingRejectedYAML, false
		s.Reason = "it runs its stored code, without the corrections of this release, so values may be wrong until this is corrected: " + in.rejection
	case !in.predatesRelease:
	case in.runsEditedCode:
		s.Code = todoapi.SettingEditedCode
		s.Reason = "its code was edited, so it lacks the corrections that need new code; run signalbox generate --force, and repeat the edits"
	case slices.ContainsFunc(in.Model.Targets, retainsByDefault):
		s.Code, s.Field = todoapi.SettingEmptyRetains, "on_empty"
	}
	return s
}

// retainsByDefault reports whether a target has a column that an empty value erased before release 1.1.
func retainsByDefault(t model.Target) bool {
	q := t.SQL
	if q == nil || q.OnEmpty != "" || q.Mode != "upsert" && q.Mode != "update" {
		return false
	}
	return slices.ContainsFunc(t.Fields, func(f model.Field) bool {
		column, _ := model.ParsePath(f.To) //nolint:errcheck // the model is valid
		isKey := len(column) == 1 && slices.Contains(q.Key, column[0].Name)
		return !isKey && !f.Retain && !f.Required && f.Value != nil && f.Value.Default == "" && f.Value.Constant == ""
	})
}
