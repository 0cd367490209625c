package changeset

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/ops/specwarnings"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// maxFiles is how many files one plan may have.
const maxFiles = 10_000

// CheckSupport returns an error if a member of the cluster does not support the changes, or if
// they are reserved for another role.
func (w *Writer) CheckSupport(c *endpoint.Call, changes []odb.Change) error {
	if err := w.mayGrantSecrets(c, changes); err != nil {
		return err
	}
	if err := w.MayChangeProtected(c, changes); err != nil {
		return err
	}
	changes, err := w.Adoption.Storable(c.Context(), changes)
	if err != nil {
		return err
	}
	return w.Admit(c.Context(), changes)
}

// CheckPlanned returns a conflict if the configuration is not at the revision of a plan; 0 is no plan.
func CheckPlanned(snap *odb.Snapshot, revision int64) error {
	if revision == 0 || revision == snap.Revision() {
		return nil
	}
	return endpoint.Reject(http.StatusConflict, api.CodeConflict,
		"the ODB is at revision %d, but the plan was created at revision %d: the configuration has changed; plan again", snap.Revision(), revision)
}

// ParseFiles returns the documents of each file with the pinned settings that they omit, or the
// validation errors of all files. packages is the number of packages in the same request.
func (w *Writer) ParseFiles(c *endpoint.Call, files []projectapi.Document, packages int) (byFile [][]odb.Document, err error) {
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
	if err := mayPlan(c, docs); err != nil {
		return nil, err
	}
	return byFile, w.retainPins(c, byFile)
}

// PlanFiles plans files without packages.
func (w *Writer) PlanFiles(c *endpoint.Call, snap *odb.Snapshot, files []projectapi.Document, prune bool) ([]odb.PlannedChange, []revisionapi.FieldWarning, error) {
	parsed, err := w.ParseFiles(c, files, 0)
	if err != nil {
		return nil, nil, err
	}
	docs := slices.Concat(parsed...)
	planned, err := w.planDocuments(c, snap, docs, prune, nil)
	if err != nil {
		return nil, nil, err
	}
	return planned, w.Warnings.Plan(snap, docs, planned, nil), w.Tools.Check(c.Context(), snap, odb.Changes(planned), nil)
}

// planDocuments plans parsed files. For packages, see [project.Plan].
func (w *Writer) planDocuments(c *endpoint.Call, snap *odb.Snapshot, docs []odb.Document, prune bool, packages []odb.Package) ([]odb.PlannedChange, error) {
	planned, err := project.Plan(odb.PlanInput{Current: snap, Documents: docs, Prune: prune, Seal: w.sealFor(c)}, packages)
	if err != nil {
		return nil, err
	}
	return planned, cmp.Or(specwarnings.CheckWSDLs(planned), w.Warnings.CheckKeyPairs(snap, odb.Changes(planned)), w.CheckRules(c, snap, odb.Changes(planned)))
}

// Plan is a plan in which a project replaces the definitions of the same names.
type Plan struct {
	Planned  []odb.PlannedChange
	Warnings []string // about the specs
	Harms    []string // warnings about what the cluster loses
	Input    merge.Input
	Fields   []revisionapi.FieldWarning // warnings with their fields
}

// PlanWithCode plans documents with compiled packages, and makes every check of the commit that
// needs no write.
func (w *Writer) PlanWithCode(c *endpoint.Call, snap *odb.Snapshot, in projectapi.PlanRequest, code deployplan.Code) (p Plan, err error) {
	parsed, err := w.ParseFiles(c, in.Documents, len(code))
	if err != nil {
		return p, err
	}
	docs := slices.Concat(parsed...)
	if p.Planned, err = w.planDocuments(c, snap, docs, in.Prune, code.Packages()); err != nil {
		return p, err
	}
	p.Fields = w.Warnings.Plan(snap, docs, p.Planned, code.Inputs())
	p.Warnings = specwarnings.Texts(p.Fields)
	changes := odb.Changes(p.Planned)
	if err := cmp.Or(deployplan.MayCommit(c, changes), w.Tools.Check(c.Context(), snap, changes, code.Specs())); err != nil {
		return p, err
	}
	p.Input = merge.Input{Target: snap, Packages: code.Packages(), FromFolder: in.FromFolder, Matches: topics.Matches}
	p.Input.Documents, p.Input.Local = SplitLocal(in.Documents, parsed, in.Local)
	if in.Source != nil {
		p.Input.Source = *in.Source
	}
	if in.Source != nil || in.FromFolder {
		p.Harms = w.replacementWarnings(c, p.Input, p.Planned)
	}
	return p, w.CheckSupport(c, changes)
}

// replacementWarnings compares a plan with what a merge would do.
func (w *Writer) replacementWarnings(c *endpoint.Call, in merge.Input, planned []odb.PlannedChange) []string {
	journal, err := project.ReadJournal(c.Context(), w.Origins)
	if err != nil {
		return []string{"cannot determine whether the project overwrites local changes: " + err.Error()}
	}
	in.Origins = journal.At(in.Target.Revision())
	result, _ := merge.Merge(in) //nolint:errcheck // nothing is compiled
	duplicates := slices.DeleteFunc(result.Errors, func(e promotionapi.MergeNotice) bool { return e.Code != merge.CodeDuplicateID })
	if len(duplicates) > 0 { // the merge stopped before it compared anything
		in.Source.Definitions, in.Source.LastDeletion = nil, 0
		result, _ = merge.Merge(in) //nolint:errcheck // nothing is compiled
	}
	project.History(w.Env.Store.History).AttributeItems(c.Context(), journal, result.Items)
	return append(NoticeTexts(duplicates), project.ReplacementWarnings(result, planned)...)
}

// SplitLocal separates the parsed documents of a project from those of the named files.
func SplitLocal(files []projectapi.Document, parsed [][]odb.Document, names []string) (own, local []odb.Document) {
	for i, docs := range parsed {
		if slices.Contains(names, files[i].Name) {
			local = append(local, docs...)
		} else {
			own = append(own, docs...)
		}
	}
	return own, local
}
