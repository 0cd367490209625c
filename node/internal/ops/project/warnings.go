package project

import (
	"fmt"
	"strings"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// ReplacementWarnings names the harm that a plan by names does and that a merge of the same
// project, whose result is given, would avoid.
func ReplacementWarnings(result merge.Result, planned []odb.PlannedChange) (warnings []string) {
	plan, proposed := map[string]odb.PlannedChange{}, map[string]bool{}
	for _, p := range planned {
		plan[p.Key()] = p
	}
	warnings = result.Warnings
	type group struct{ key, text string }
	var groups []group
	fields := map[group][]string{}
	for _, item := range result.Items {
		g := group{item.Kind + "/" + item.Name, harmOf(item, plan)}
		switch {
		case item.Cause == promotionapi.CauseOlder:
			g.key = "the project"
		case item.Op == odb.Rename:
			proposed[item.Kind+"/"+strings.Trim(string(item.Target), `"`)], item.Field = true, ""
		case item.Op == odb.Delete:
			proposed[g.key] = true
		}
		if g.text == "" {
			continue
		}
		if fields[g] == nil {
			groups = append(groups, g)
		}
		fields[g] = append(fields[g], item.Field)
	}
	for _, g := range groups {
		name := strings.Replace(g.key, "/", " ", 1)
		if list := strings.Join(fields[g], ", "); list != "" {
			name += " (" + list + ")"
		}
		warnings = append(warnings, name+" "+g.text)
	}
	for _, p := range planned {
		if p.Op == odb.Delete && p.Kind != "service" && !proposed[p.Key()] {
			warnings = append(warnings, p.Kind+" "+p.Name+" is deleted, although this project is not known to have created it; --merge retains it")
		}
	}
	return warnings
}

// harmOf completes a sentence about an item's definition; empty if the plan does it no harm.
func harmOf(item promotionapi.MergeItem, plan map[string]odb.PlannedChange) string {
	change, changed := plan[item.Kind+"/"+item.Name]
	switch {
	case item.Related == merge.RestoreKey:
		return "is from a source that was restored from a backup; applying it may undo earlier promotions"
	case item.Cause == promotionapi.CauseOlder:
		return fmt.Sprintf("is from revision %s of its source, but this cluster has received revision %s; applying it is a downgrade", item.Source, item.Target)
	case item.Op == odb.Rename:
		return fmt.Sprintf("is called %s on this cluster; without --merge, it is a second definition, which can process the same messages and lacks the backlog, position and pause", item.Target)
	case item.Op == odb.Delete && !changed && item.Kind != merge.KindPackage:
		return "was deleted in the source and remains on this cluster; --merge --prune deletes it"
	case item.Op == odb.Delete, item.Action == promotionapi.MergeCopy:
		return ""
	case item.Kind != merge.KindPackage && (!changed || !changesField(change, item.Field)):
		return ""
	case item.Cause == promotionapi.CauseDuplicate:
		return "does the same work as " + item.Related + "; if it was renamed, rename it on this cluster first, or messages are processed twice"
	case item.Related != "":
		return "is replaced, although " + item.Related + " uses it; --merge retains it"
	}
	switch item.Cause {
	case promotionapi.CauseSetting:
		return "is a setting of this cluster, which the project replaces; --merge retains it"
	case promotionapi.CauseSite:
		return "gets the project's values instead of this cluster's own; --merge retains them"
	case promotionapi.CauseNoOrigin, promotionapi.CauseDependency:
		return "differs, and no earlier promotion of it is recorded, so a local change may be overwritten" + Author(item.Changed) + "; --merge does not overwrite it unasked"
	case promotionapi.CauseTarget, promotionapi.CauseBoth:
		verb := "changed"
		if item.Op == odb.Create {
			verb = "deleted"
		}
		return "was " + verb + " on this cluster after the last promotion" + Author(item.Changed) + "; without --merge, that is undone"
	}
	return ""
}

func changesField(p odb.PlannedChange, field string) bool {
	for _, d := range p.Diff {
		if hasField(p.Kind, d.Pointer, field) {
			return true
		}
	}
	return field == ""
}

// hasField reports whether a pointer is part of the item with the given field.
func hasField(kind, pointer, field string) bool {
	return strings.HasPrefix(merge.FieldName(pointer)+".", field+".") || merge.UnitName(kind, pointer) == field
}

// Author formats an attribution, which may be nil, as a parenthesis with a leading space.
func Author(by *promotionapi.Attribution) string {
	if by == nil {
		return ""
	}
	return strings.TrimSuffix(fmt.Sprintf(" (revision %d, by %s: %s", by.Revision, by.Actor, by.Reason), ": ") + ")"
}
