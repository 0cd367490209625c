package admin

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// maxFiles is how many files one plan may have.
const maxFiles = 10_000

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
	planned, warnings, err := a.planFiles(c, snap, in.Documents, in.Prune)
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
	return a.planOf(c, snap, planned, a.planWarnings(snap, nil, planned, nil))
}

// planOf completes a plan without packages.
func (a *API) planOf(c *endpoint.Call, snap *odb.Snapshot, planned []odb.PlannedChange, warnings []api.FieldWarning) (any, error) {
	if err := a.checkSupport(c, odb.Changes(planned)); err != nil {
		return nil, err
	}
	texts := append(warningTexts(warnings), a.plannedOrphans(c.Context(), snap, planned)...)
	return api.Plan{Revision: snap.Revision(), Changes: changesOf(planned), Warnings: texts, FieldWarnings: warnings}, nil
}

// checkSupport returns an error if a member of the cluster does not support the changes, or if
// they are reserved for another role.
func (a *API) checkSupport(c *endpoint.Call, changes []odb.Change) error {
	if err := a.mayGrantSecrets(c, changes); err != nil {
		return err
	}
	if err := a.mayChangeProtected(c, changes); err != nil || a.cfg.Admit == nil {
		return err
	}
	return a.cfg.Admit(c.Context(), changes)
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
	if err := checkPlanned(snap, in.Revision); err != nil {
		return nil, err
	}
	if in.Packages != nil {
		return a.applyProject(c, snap, in, reason)
	}
	planned, warnings, err := a.planFiles(c, snap, in.Documents, in.Prune)
	if err != nil {
		return nil, err
	}
	if len(planned) == 0 {
		out := a.unchanged(snap)
		out.Warnings = warningTexts(warnings)
		return out, nil
	}
	return a.apply(c, reason, odb.Changes(planned))
}

// checkPlanned returns a conflict if the configuration is not at the revision of a plan; 0 is no plan.
func checkPlanned(snap *odb.Snapshot, revision int64) error {
	if revision == 0 || revision == snap.Revision() {
		return nil
	}
	return endpoint.Reject(http.StatusConflict, api.CodeConflict,
		"the ODB is at revision %d, but the plan was created at revision %d: the configuration has changed; plan again", snap.Revision(), revision)
}

// unchanged is the answer to a write that changes nothing.
func (a *API) unchanged(snap *odb.Snapshot) api.Applied {
	return api.Applied{Revision: snap.Revision(), Changes: []api.Change{}, Running: a.runs(snap.Revision())}
}

// parseFiles returns the documents of each file; the faults of all files come together. packages is
// the number of packages in the same request.
func (a *API) parseFiles(c *endpoint.Call, files []api.Document, packages int) (byFile [][]odb.Document, err error) {
	if len(files) > maxFiles {
		return nil, endpoint.Reject(http.StatusRequestEntityTooLarge, api.CodeTooLarge, "got %d files; at most %d are allowed", len(files), maxFiles)
	}
	count := 0
	for _, f := range files {
		count += odb.CountDocuments(f.Text)
	}
	if err := odb.CheckCount(count); err != nil {
		return nil, err
	}
	var docs []odb.Document
	var faults odb.Faults
	for i, f := range files {
		name := f.Name
		if name == "" {
			name = "file " + strconv.Itoa(i+1)
		}
		parsed, err := odb.ParseDocuments(name, []byte(f.Text))
		if err != nil {
			faults.Add("/documents/"+strconv.Itoa(i)+"/text", "%v", err)
		}
		docs, byFile = append(docs, parsed...), append(byFile, parsed)
		if err := odb.CheckCount(len(docs)); err != nil {
			return nil, err
		}
	}
	if len(files) > 0 && len(docs)+packages == 0 && len(faults) == 0 {
		faults.Add("/documents", "the documents contain no definitions")
	}
	if err := faults.Err("plan", ""); err != nil {
		return nil, err
	}
	return byFile, a.mayPlan(c, docs)
}

// planFiles plans files without packages.
func (a *API) planFiles(c *endpoint.Call, snap *odb.Snapshot, files []api.Document, prune bool) ([]odb.PlannedChange, []api.FieldWarning, error) {
	parsed, err := a.parseFiles(c, files, 0)
	if err != nil {
		return nil, nil, err
	}
	docs := slices.Concat(parsed...)
	planned, err := a.planDocuments(c, snap, docs, prune, nil)
	if err != nil {
		return nil, nil, err
	}
	return planned, a.planWarnings(snap, docs, planned, nil), nil
}

// planDocuments plans parsed files. For packages, see [project.Plan].
func (a *API) planDocuments(c *endpoint.Call, snap *odb.Snapshot, docs []odb.Document, prune bool, packages []odb.Package) ([]odb.PlannedChange, error) {
	planned, err := project.Plan(odb.PlanInput{Current: snap, Documents: docs, Prune: prune, Seal: a.sealFor(c)}, packages)
	if err != nil {
		return nil, err
	}
	return planned, cmp.Or(checkWSDLs(planned), a.checkKeyPairs(snap, odb.Changes(planned)))
}

func changesOf(planned []odb.PlannedChange) []api.Change {
	out := make([]api.Change, len(planned))
	for i, p := range planned {
		out[i] = api.Change{Op: p.Op, Kind: p.Kind, Name: p.Name, NewName: p.NewName, Diff: p.Diff}
		if p.Diff == nil {
			out[i].Diff = []odb.FieldDiff{}
		}
	}
	return out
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
	c.Writer.Header().Set("ETag", etag(snap.Revision()))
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
