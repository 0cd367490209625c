package promotion

import (
	"cmp"
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/ops/specwarnings"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var codeIsStale = message.Template{
	Code: "code_uses_removed_name",
	Text: "the code of service {service} ({line}) still uses {kind}/{name}, which this change {details}",
}

// review turns the result of a merge or revert into a plan, with every check that needs no write.
func (m *Manager) review(c *endpoint.Call, snap *odb.Snapshot, journal project.Journal, result merge.Result, reverts bool) (out promotionapi.Merge, resolved promote.Resolved, err error) {
	// This precedes the comparison of secrets, which would confirm a guess.
	if err := m.Changes.MayChangeProtected(c, result.Changes); err != nil {
		return out, resolved, err
	}
	if len(result.Errors) > 0 {
		result.Changes = nil
	}
	resolved = promote.Resolve(snap, result.Changes, m.Changes.Secrets(c))
	changes := odb.Changes(resolved.Planned)
	if err := cmp.Or(deployplan.MayCommit(c, changes), m.Changes.CheckSupport(c, changes), specwarnings.CheckWSDLs(resolved.Planned), odb.CheckGrowth(snap, changes)); err != nil {
		return out, resolved, err
	}
	if !reverts {
		if err := m.Changes.CheckRules(c, snap, changes); err != nil {
			return out, resolved, err
		}
	}
	result.Errors = append(result.Errors, resolved.Errors...)
	if reverts {
		result.Risks = append(result.Risks, m.Changes.Secrets(c).Restored(snap, resolved.Planned)...)
	}
	result.Errors = append(result.Errors, m.Changes.Backlog.Stranded(c.Context(), snap, changes)...)
	result.Risks = append(result.Risks, m.Changes.Backlog.Risks(c.Context(), snap, result.Items, resolved.Planned)...)
	project.History(c.Env.Store.History).AttributeItems(c.Context(), journal, result.Items)
	out = promotionapi.Merge{
		Revision: snap.Revision(), Digest: result.Digest(), Items: append([]promotionapi.MergeItem{}, result.Items...), Conflicts: result.Conflicts(),
		Errors: result.Errors, Risks: result.Risks, Warnings: result.Warnings, Changes: changeset.ChangesOf(resolved.Planned), MissingVariables: resolved.MissingVariables,
	}
	isError := func(w revisionapi.FieldWarning) bool {
		return slices.Contains(changeset.NoticeTexts(result.Errors), w.Message)
	} // such as a new key mismatch
	warnings := slices.DeleteFunc(m.Changes.Warnings.Changes(resolved.Planned, resolved.After), isError)
	var stale []message.Notice
	for _, p := range resolved.Planned {
		if p.Op == odb.Rename || p.Op == odb.Delete {
			stale = append(stale, m.staleCodeWarnings(snap, resolved.After, p.Change)...)
		}
	}
	runs := m.Changes.Backlog.OpenRuns(c.Context(), changes)
	out.Notices = slices.Concat(specwarnings.Notices(warnings), stale, runs)
	out.Warnings = slices.Concat(out.Warnings, specwarnings.Texts(warnings), changeset.Texts(stale), m.ReactivatedFailures(c, snap, resolved.Planned, reverts), changeset.Texts(runs))
	if reverts { // a merge reports these with its packages
		out.Warnings = append(out.Warnings, m.Changes.Backlog.BrokenRuns(c.Context(), snap, odb.Changes(resolved.Planned))...)
	}
	return out, resolved, nil
}

// staleCodeWarnings names the unchanged code that uses a name which a change removes.
func (m *Manager) staleCodeWarnings(before, after *odb.Snapshot, change odb.Change) (warnings []message.Notice) {
	if _, exists := after.Get(change.Kind, change.Name); exists {
		return nil
	}
	for _, ref := range m.Changes.Code.NamedInCode(before, change.Kind, change.Name) {
		old, _ := odb.Find[*odb.ServiceSpec](before, ref.Kind, ref.Name)
		if now, ok := odb.Find[*odb.ServiceSpec](after, ref.Kind, ref.Name); ok && old != nil && now.Hash == old.Hash {
			warnings = append(warnings, *codeIsStale.New("service", ref.Name, "line", ref.Code, "kind", change.Kind, "name", change.Name, "details", string(change.Op)+"s"))
		}
	}
	return warnings
}

// rejectPlan returns why a plan cannot be applied, with the plan as its details. An empty digest accepts any.
func rejectPlan(plan promotionapi.Merge, digest string) error {
	var p *api.Problem
	switch {
	case digest != "" && digest != plan.Digest:
		p = endpoint.Reject(http.StatusConflict, api.CodeConflict, "the plan is no longer the one that was reviewed; nothing was changed; review it again")
	case plan.Conflicts > 0:
		p = endpoint.Reject(http.StatusConflict, api.CodeConflict, "the plan has conflicts; nothing was changed; answer each with take or keep")
	case len(plan.Errors) > 0:
		p = endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the plan has errors; nothing was changed")
	default:
		return nil
	}
	for _, e := range plan.Errors {
		p.Errors = append(p.Errors, odb.Fault{Code: e.Code, Message: e.Message, Cause: e.Cause})
	}
	var err error
	if p.Details, err = endpoint.Marshal(plan); err != nil {
		return err
	}
	return p
}

// commitPlan commits a promotion and adds the outcome to its plan.
func (m *Manager) commitPlan(c *endpoint.Call, reason string, p changeset.Promotion, plan *promotionapi.Merge) error {
	applied, err := m.Changes.Promote(c, reason, p)
	if err == nil {
		renames := map[string][]odb.FieldDiff{} // unlike the history, the plan omits re-encrypted secrets
		for _, change := range plan.Changes {
			renames[change.Kind+"/"+change.NewName] = change.Diff
		}
		for i, change := range applied.Changes {
			if change.Op == odb.Rename {
				applied.Changes[i].Diff = renames[change.Kind+"/"+change.NewName]
			}
		}
		plan.Applied, plan.Revision, plan.Changes, plan.Running, plan.Problems = true, applied.Revision, applied.Changes, applied.Running, applied.Problems
	}
	return err
}
