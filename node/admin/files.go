package admin

import (
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/specwarnings"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// plan compares files with the configuration and changes nothing.
func (a *API) plan(c *endpoint.Call) (any, error) {
	in, err := decode[api.PlanRequest](c)
	if err != nil {
		return nil, err
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	if len(in.Delete) > 0 {
		return a.planDefinitionDeletion(c, snap, in)
	}
	if in.Packages != nil {
		return a.planProject(c, snap, in)
	}
	planned, warnings, err := a.cfg.Changes.PlanFiles(c, snap, in.Documents, in.Prune)
	if err != nil {
		return nil, err
	}
	return a.planOf(c, snap, planned, warnings)
}

// planDefinitionDeletion returns the changes and warnings of deleting definitions.
func (a *API) planDefinitionDeletion(c *endpoint.Call, snap *odb.Snapshot, in api.PlanRequest) (any, error) {
	if len(in.Documents)+len(in.Packages) > 0 {
		return nil, odb.Faults{{Pointer: "/delete", Message: "cannot be combined with documents or packages"}}.Err("plan", "")
	}
	wanted, err := wantedOf(snap, in.Delete)
	if err != nil {
		return nil, err
	}
	var planned []odb.PlannedChange
	for d := range snap.All() {
		if wanted[d.ID] {
			change := odb.Change{Op: odb.Delete, Kind: d.Kind, Name: d.Name, Base: d.Version}
			planned = append(planned, odb.PlannedChange{Change: change, Diff: odb.Diff(d.Spec, nil)})
		}
	}
	return a.planOf(c, snap, planned, a.cfg.Changes.Warnings.Plan(snap, nil, planned, nil))
}

// planOf completes a plan without packages.
func (a *API) planOf(c *endpoint.Call, snap *odb.Snapshot, planned []odb.PlannedChange, warnings []api.FieldWarning) (any, error) {
	if err := a.cfg.Changes.CheckSupport(c, odb.Changes(planned)); err != nil {
		return nil, err
	}
	texts := append(specwarnings.Texts(warnings), a.cfg.Changes.Backlog.PlannedOrphans(c.Context(), snap, planned)...)
	return api.Plan{Revision: snap.Revision(), Changes: changeset.ChangesOf(planned), Warnings: texts, FieldWarnings: warnings}, nil
}

// applyFiles makes the configuration what the files say: one revision or nothing.
func (a *API) applyFiles(c *endpoint.Call) (any, error) {
	in, err := decode[api.ApplyRequest](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(in.Reason)
	if err != nil {
		return nil, err
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	if err := changeset.CheckPlanned(snap, in.Revision); err != nil {
		return nil, err
	}
	if in.Packages != nil {
		return a.applyProject(c, snap, in, reason)
	}
	planned, warnings, err := a.cfg.Changes.PlanFiles(c, snap, in.Documents, in.Prune)
	if err != nil {
		return nil, err
	}
	if len(planned) == 0 {
		out := a.cfg.Changes.Unchanged(snap)
		out.Warnings = specwarnings.Texts(warnings)
		return out, nil
	}
	return a.cfg.Changes.Apply(c, reason, odb.Changes(planned))
}

// export writes definitions as files do.
func (a *API) export(c *endpoint.Call) (any, error) {
	kinds := c.URL.Query()["kind"]
	for _, kind := range kinds {
		if _, ok := odb.KindNamed(kind); !ok {
			return nil, odb.UnknownKind(kind)
		}
	}
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	wanted, err := wantedOf(snap, c.URL.Query()["definition"])
	if err != nil {
		return nil, err
	}
	var defs []odb.Definition
	for d := range snap.All() {
		if len(kinds)+len(wanted) == 0 || slices.Contains(kinds, d.Kind) || wanted[d.ID] {
			defs = append(defs, d)
		}
	}
	text, err := odb.FormatDocuments(defs)
	if err != nil {
		return nil, err
	}
	c.Writer.Header().Set("ETag", changeset.ETag(snap.Revision()))
	return wire.Raw{ContentType: "application/yaml", Body: text}, nil
}

// wantedOf finds the definitions that are asked for as KIND/NAME, by id.
func wantedOf(snap *odb.Snapshot, keys []string) (map[string]bool, error) {
	ids := map[string]bool{}
	for _, key := range keys {
		kind, name, _ := strings.Cut(key, "/")
		name = odb.CleanName(name)
		if _, ok := odb.KindNamed(kind); !ok {
			return nil, odb.UnknownKind(kind)
		}
		def, ok := snap.Get(kind, name)
		if !ok {
			return nil, endpoint.NotFound(kind, name)
		}
		ids[def.ID] = true
	}
	return ids, nil
}
