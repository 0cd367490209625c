package definitions

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	projects "signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

const mergeLong = `

With --merge, the project is compared with what it promoted before. Changes in
the project are copied, including renames. Changes on the cluster are retained,
and so are its addresses, credentials and own settings. If both changed, nothing
is applied and the exit code is 4; decide with --take or --keep.`

func addAnswerFlags(cmd *cobra.Command, answers *promotionapi.MergeAnswers, taken string) {
	cmd.Flags().StringArrayVar(&answers.Take, "take", nil, "use "+taken+" value for KIND/NAME[/FIELD] or package/NAME; all settles conflicts only (repeatable)")
	cmd.Flags().StringArrayVar(&answers.Keep, "keep", nil, "use the cluster's current value; accepts the same names as --take (repeatable)")
}

func (f *fileFlags) mergeRequest(in input) promotionapi.MergeRequest {
	return promotionapi.MergeRequest{Source: *in.source, Documents: in.documents, Local: in.local, Packages: in.packages, FromFolder: true, Answers: f.answers, Prune: f.prune, Untracked: f.untracked}
}

// mergeOutput is the JSON output of a merge or revert.
type mergeOutput struct {
	promotionapi.Merge
	Rehearsal    *rehearsalOutput               `json:"rehearsal,omitempty"`
	Verification *promotionapi.CallVerification `json:"verification,omitempty"`
}

func (a *app) planMerge(ctx context.Context, c *client.Client, files *fileFlags, in input) error {
	plan, err := a.planAndRehearse(ctx, c, files, files.mergeRequest(in))
	if err != nil {
		return a.mergeFailed(in, "plan", err)
	}
	return a.showMerge(in, plan)
}

// mergeFailed shows the plan that a rejection contains, if any, and returns the command's error.
func (a *app) mergeFailed(in input, op string, err error) error {
	var plan promotionapi.Merge
	p, ok := errors.AsType[*api.Problem](err)
	if ok && json.Unmarshal(p.Details, &plan) == nil {
		if err := a.showMerge(in, mergeOutput{Merge: plan}); err != nil {
			return err
		}
	}
	return in.failed(op, err)
}

// showMerge writes a plan or its outcome, and returns an error if it has conflicts or errors.
func (a *app) showMerge(in input, m mergeOutput) error {
	a.warnOfMerge(in, m.Merge)
	text := func(o *screen.Screen) {
		mergeText(o, m.Merge)
		if m.Rehearsal != nil {
			rehearsalText(o, m.Rehearsal)
		}
	}
	if err := a.Show(m, text); err != nil {
		return err
	}
	var details strings.Builder
	for _, e := range m.Errors {
		details.WriteString("\n" + e.Message)
	}
	switch {
	case m.Conflicts > 0:
		also := screen.Pick(len(m.Errors) > 0, ". It also has "+screen.Plural(len(m.Errors), "error")+":", "")
		return command.Failf(command.ExitConflict, "the plan has %s; nothing was changed%s%s", screen.Plural(m.Conflicts, "conflict"), also, &details).
			Trying("%s", conflictHint(m.Items))
	case len(m.Errors) > 0:
		return command.Failf(command.ExitFailed, "the plan has %s; nothing was changed%s", screen.Plural(len(m.Errors), "error"), &details)
	}
	return nil
}

// conflictHint suggests all only if it settles every conflict.
func conflictHint(items []promotionapi.MergeItem) string {
	const byName = "add --take or --keep with the name of each conflict"
	for _, item := range items {
		switch {
		case item.Action != promotionapi.MergeConflict:
		case item.Cause == promotionapi.CauseOlder:
			return "use a newer export; for a downgrade, or if the source was restored from a backup, add --take source"
		case item.Cause == promotionapi.CauseDuplicate, item.Cause == promotionapi.CauseSubscription:
			return byName + "; --take all does not apply to " + item.ID
		}
	}
	return byName + ", or with all"
}

func (a *app) warnOfMerge(in input, m promotionapi.Merge) {
	var warnings []string
	for _, risk := range m.Risks {
		warnings = append(warnings, risk.Message)
	}
	warnings = append(warnings, m.Warnings...)
	a.warnAll(warnings)
	a.StateConsequences(m.Consequences, warnings...)
	a.warnProblems(m.Problems)
	for _, pkg := range m.Packages {
		a.warnOfCode(in, pkg.Warnings)
	}
}

func mergeText(o *screen.Screen, m promotionapi.Merge) {
	for _, item := range m.Items {
		if item.Action == promotionapi.MergeConflict {
			itemText(o, screen.Red, "! conflict", item)
			conflictingCode(o, item, m.Packages)
		}
	}
	mergeChanges(o, m)
	retainedText(o, m.Items)
	switch {
	case m.Conflicts+len(m.Errors) > 0:
	case len(m.Changes) == 0:
		o.Line("no changes: the cluster remains at revision %d", m.Revision)
	case m.Applied:
		o.Line("applied: %s (revision %d)", countApplied(m.Changes), m.Revision)
	default:
		o.Line("plan: %s, based on revision %d", countChanges(m.Changes), m.Revision)
	}
}

// mergeChanges writes the changes, with the versions of packages instead of each service's hash. Only a plan has diffs.
func mergeChanges(o *screen.Screen, m promotionapi.Merge) {
	packages, changes := slices.Clone(m.Packages), slices.Clone(m.Changes)
	if m.Applied {
		for i := range packages {
			packages[i].Files = nil
		}
	}
	for i, c := range changes {
		changes[i].Diff = slices.DeleteFunc(slices.Clone(c.Diff), func(d odb.FieldDiff) bool { return c.Kind == "service" && d.Pointer == "/hash" })
	}
	sourceDiffs(o, packages)
	changeTable(o, changes)
}

// retainedText lists what is retained. Site fields always differ, so they are only counted unless the project changed them.
func retainedText(o *screen.Screen, items []promotionapi.MergeItem) {
	site := 0
	for _, item := range items {
		switch {
		case item.Action != promotionapi.MergeRetain:
		case (item.Cause == promotionapi.CauseSite || item.Cause == promotionapi.CauseSetting && item.Field != "") && !item.SourceChanged && item.Answer == "":
			site++
		default:
			itemText(o, screen.Dim, "= retain", item)
		}
	}
	if site > 0 {
		o.Line("%s  -o json lists them", o.Paint(screen.Dim, "= retain "+screen.Plural(site, "site field")))
	}
}

func conflictingCode(o *screen.Screen, item promotionapi.MergeItem, packages []projectapi.PlannedPackage) {
	for _, p := range packages {
		if item.ID == "package/"+p.Package {
			for _, f := range p.Files {
				fileDiff(o, screen.Clean(p.Package+"/"+f.Path), f)
			}
		}
	}
}

func itemText(o *screen.Screen, style screen.Style, label string, item promotionapi.MergeItem) {
	o.Line("%s  %s", o.Paint(style, label+" "+screen.Clean(item.ID)), screen.Clean(causeText(item)+projects.Author(item.Changed)))
	if item.Field != "" {
		o.Line("    keep: %s  take: %s", valueText(item.Target), valueText(item.Source))
	}
}

func causeText(item promotionapi.MergeItem) string {
	switch deleted := item.Op == odb.Delete; {
	case item.Action == promotionapi.MergeRetain && item.Answer != "":
		return "as requested"
	case item.Related == merge.RestoreKey:
		return "was restored from a backup, so these changes may undo earlier promotions"
	case deleted && item.Cause == promotionapi.CauseBoth:
		return "would be deleted, but was changed on this cluster"
	case deleted && item.Cause == promotionapi.CauseNoOrigin:
		return "deleted in the project, but it existed before its first recorded promotion"
	case item.Op == odb.Create && item.Cause == promotionapi.CauseNoOrigin:
		return "does not exist on this cluster; --take creates it"
	case item.Op == odb.Create && (item.Cause == promotionapi.CauseBoth || item.Cause == promotionapi.CauseTarget):
		return "deleted on this cluster"
	}
	return map[string]string{
		promotionapi.CauseTarget:       "changed on this cluster",
		promotionapi.CauseBoth:         "also changed on this cluster",
		promotionapi.CauseNoOrigin:     "differs, and no earlier promotion is recorded",
		promotionapi.CauseSite:         "belongs to this cluster",
		promotionapi.CauseSetting:      "a setting of this cluster",
		promotionapi.CauseProtected:    "used by " + item.Related,
		promotionapi.CauseDependency:   "an existing dependency",
		promotionapi.CauseNotPruned:    "deleted in the project; --prune deletes it",
		promotionapi.CauseShared:       "deleted in the project, but another source also promotes it",
		promotionapi.CauseNoCode:       "not created, because its package is not deployed by this change",
		promotionapi.CauseDuplicate:    "does the same work as " + item.Related + "; rename or delete that one, or answer this conflict by name",
		promotionapi.CauseSubscription: "would end a subscription of the client; answer it by name",
		promotionapi.CauseOlder:        cmp.Or(item.Related, "the project") + " was last changed in the source's revision " + string(item.Source) + ", but this cluster has received a change from its revision " + string(item.Target),
	}[item.Cause]
}
