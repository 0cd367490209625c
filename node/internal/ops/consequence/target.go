package consequence

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/odb/message"
)

var (
	targetRemoved = message.Template{
		Code: "change_target_removed",
		Text: "The integration {name} then no longer delivers to {before}.",
	}
	targetMoves = message.Template{
		Code: "change_target_moves",
		Text: "The integration {name} then delivers to {after} instead of {before}.",
	}
	fieldsRemoved = message.Template{
		Code: "change_fields_removed",
		Text: "The integration {name} then no longer sends these fields to {target}: {names}.",
	}
	columnsAdded = message.Template{
		Code: "change_columns_added",
		Text: "The integration {name} then adds these columns to {target}, unless they exist: {names}. Undo does not remove them.",
	}
	keyChanges = message.Template{
		Code: "change_target_key",
		Text: "The integration {name} then finds the rows of {target} by {after} instead of {before}. It can overwrite other rows, or add duplicates.",
	}
	onlyInserts = message.Template{
		Code: "change_target_inserts",
		Text: "The integration {name} then adds a row to {target} for every record, instead of updating the existing one.",
	}
	onlyUpdates = message.Template{
		Code: "change_target_updates",
		Text: "The integration {name} then only updates the rows of {target}, and adds no new ones.",
	}
	startsOverwriting = message.Template{
		Code: "change_target_overwrites",
		Text: "The integration {name} then overwrites what {target} already has.",
	}
	becomesMirror = message.Template{
		Code: "change_target_mirrors",
		Text: "The integration {name} then deletes every row of {target} that its input lacks.",
	}
	mirrorRemovesMore = message.Template{
		Code: "change_mirror_selection",
		Text: "The integration {name} then selects other records or rows, and deletes the rows of {target} that are no longer among them.",
	}
	mirrorLimitRaised = message.Template{
		Code: "change_mirror_limit",
		Text: "The integration {name} then deletes up to {percent}% of the rows of {target} without asking.",
	}
	emptyErases = message.Template{
		Code: "change_empty_erases",
		Text: "Empty values of the integration {name} then erase the stored ones in {target}.",
	}
	filesUnencrypted = message.Template{
		Code: "change_files_unencrypted",
		Text: "The integration {name} then no longer encrypts the files for {target}.",
	}
	errorsAccepted = message.Template{
		Code: "change_errors_accepted",
		Text: "The integration {name} then counts a record as delivered even if the response of {target} reports an error.",
	}
)

const (
	modeMirror = "mirror"
	modeInsert = "insert"
	// defaultMaxRemoved is that of [model.SQL].
	defaultMaxRemoved = 50
)

// destinationOf says where a target delivers.
func (r *review) destinationOf(t model.Target) string {
	parts := r.renamed(kindOutgoing, t.Connection)
	switch {
	case t.SQL != nil:
		parts = append(parts, strings.TrimPrefix(t.SQL.Schema+"."+t.SQL.Table, "."))
	case t.HTTP != nil:
		parts = append(parts, t.HTTP.Method, t.HTTP.Path)
	case t.SOAP != nil:
		parts = append(parts, t.SOAP.Operation)
	case t.File != nil:
		parts = append(parts, t.File.Name)
	case t.Mail != nil:
		parts = slices.Concat(parts, t.Mail.To, t.Mail.Cc)
	case t.Publish != nil:
		parts = append(parts, t.Publish.Exchange, t.Publish.Topic)
	}
	return cmp.Or(strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " "), t.Name)
}

// reviewTargets pairs the targets by their name, or else by their destination.
func (r *review) reviewTargets(e edit, before, after model.Model) {
	unpaired := slices.Clone(after.Targets)
	for _, had := range before.Targets {
		from := r.destinationOf(had)
		i := slices.IndexFunc(unpaired, func(t model.Target) bool { return t.Name == had.Name })
		if i < 0 {
			i = slices.IndexFunc(unpaired, func(t model.Target) bool { return r.destinationOf(t) == from })
		}
		if i < 0 {
			r.stateOf(e, targetRemoved, "before", from)
			continue
		}
		has := unpaired[i]
		unpaired = slices.Delete(unpaired, i, i+1)
		if to := r.destinationOf(has); to != from {
			r.stateOf(e, targetMoves, "before", from, "after", to)
			r.stateIf(isMirror(has), e, becomesMirror, "target", to)
			continue
		}
		r.reviewTarget(e, had, has)
		otherRecords := selectsOtherRecords(before, after) || !reflect.DeepEqual(had.When, has.When)
		if isMirror(had) && isMirror(has) && (otherRecords || !reflect.DeepEqual(had.SQL.Scope, has.SQL.Scope)) {
			r.stateOf(e, mirrorRemovesMore, "target", from)
		}
	}
	for _, added := range unpaired {
		r.stateIf(isMirror(added), e, becomesMirror, "target", r.destinationOf(added))
	}
}

func isMirror(t model.Target) bool { return t.SQL != nil && t.SQL.Mode == modeMirror }

// reviewTarget compares two versions of a target with the same destination.
func (r *review) reviewTarget(e edit, before, after model.Target) {
	target := r.destinationOf(after)
	if !after.Unchanged {
		r.stateEach(without(fieldNames(before), fieldNames(after)), e, fieldsRemoved, "target", target)
	}
	r.stateEach(without(addedColumns(after), addedColumns(before)), e, columnsAdded, "target", target)
	r.stateIf(!acceptsErrors(before) && acceptsErrors(after), e, errorsAccepted, "target", target)
	if had, has := before.File, after.File; had != nil && has != nil {
		encrypts := func(o *model.Output) bool { return o.PGP != nil && len(o.PGP.Encrypt) > 0 }
		r.stateIf(encrypts(had) && !encrypts(has), e, filesUnencrypted, "target", target)
		r.stateIf(had.IfExists != "replace" && has.IfExists == "replace", e, startsOverwriting, "target", target)
	}
	if before.SQL != nil && after.SQL != nil {
		r.reviewTable(e, target, *before.SQL, *after.SQL)
	}
}

func fieldNames(t model.Target) (names []string) {
	for _, f := range t.Fields {
		if !reflect.ValueOf(f.Value).IsZero() {
			names = append(names, f.To)
		}
	}
	return names
}

func addedColumns(t model.Target) (names []string) {
	for _, f := range t.Fields {
		if t.SQL != nil && t.SQL.Adds(f, f.To) {
			names = append(names, f.To)
		}
	}
	return names
}

func acceptsErrors(t model.Target) bool {
	return t.HTTP != nil && t.HTTP.ErrorResponse == "accept" || t.SOAP != nil && t.SOAP.ErrorResponse == "accept"
}

func (r *review) reviewTable(e edit, target string, before, after model.SQL) {
	switch {
	case before.Mode == after.Mode:
	case after.Mode == modeMirror:
		r.stateOf(e, becomesMirror, "target", target)
	case after.Mode == modeInsert:
		r.stateOf(e, onlyInserts, "target", target)
	case after.Mode == "update":
		r.stateOf(e, onlyUpdates, "target", target)
	case before.Mode == modeInsert || after.Mode == "replace":
		r.stateOf(e, startsOverwriting, "target", target)
	}
	keyOf := func(s model.SQL) string { return strings.Join(slices.Sorted(slices.Values(s.Key)), ", ") }
	bothByKey := before.Mode != modeInsert && after.Mode != modeInsert
	r.stateIf(bothByKey && keyOf(before) != keyOf(after), e, keyChanges, "target", target, "before", keyOf(before), "after", keyOf(after))
	r.stateIf(before.OnEmpty != "erase" && after.OnEmpty == "erase", e, emptyErases, "target", target)
	limit := func(s model.SQL) int { return *cmp.Or(s.MaxRemoved, new(defaultMaxRemoved)) }
	r.stateIf(after.Mode == modeMirror && limit(after) > limit(before), e, mirrorLimitRaised, "target", target, "percent", strconv.Itoa(limit(after)))
}
