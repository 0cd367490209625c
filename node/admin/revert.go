package admin

import (
	"cmp"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/api/promote"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/odb"
)

// revert undoes one revision in a new one.
func (a *API) revert(c *call) (any, error) {
	in, err := decode[api.RevertRequest](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.reason(in.Reason)
	if err != nil {
		return nil, err
	}
	if in.Revision < 1 {
		return nil, odb.Faults{{Pointer: "/revision", Message: "must be 1 or greater"}}.Err("revert", "")
	}
	after, err := a.reader.at(c.Context(), in.Revision)
	if err != nil {
		return nil, err
	}
	before, err := a.reader.at(c.Context(), in.Revision-1)
	if err != nil {
		return nil, err
	}
	var out api.Merge
	err = a.onNewest(c, func(now *odb.Snapshot, _ bool) error {
		journal, err := project.ReadJournal(c.Context(), a.cfg.Origins)
		if err != nil {
			return err
		}
		result := merge.Revert(
			merge.Version{Snapshot: before, Origins: journal.At(in.Revision - 1)},
			merge.Version{Snapshot: after, Origins: journal.Committed(in.Revision)},
			merge.Version{Snapshot: now, Origins: journal.At(now.Revision())}, in.Answers, topics.Matches)
		var resolved promote.Resolved
		if out, resolved, err = a.review(c, now, journal, result, true); err != nil || in.DryRun {
			return err
		}
		digest := in.Digest
		if len(out.Changes) == 0 { // already undone, perhaps by a request whose response was lost
			digest = ""
		}
		if err := rejectPlan(out, digest); err != nil {
			return err
		}
		p := promotion{snap: now, journal: journal, changes: odb.Changes(resolved.Planned), origins: result.Origins}
		return a.commitPlan(c, cmp.Or(reason, "revert revision "+strconv.FormatInt(in.Revision, 10)), p, &out)
	})
	return out, err
}
