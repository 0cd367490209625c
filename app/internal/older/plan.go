package older

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/api/promote"
	"signalbox.internal/odb"
)

// The codes of the notices and problems that only this package reports.
const (
	codeOlderRelease      = "older_release"
	codeTwoRevisions      = "two_revisions"
	codePossibleDuplicate = "possible_duplicate"
	codePartlyApplied     = "partly_applied"
)

// plan is a merge into one revision of a cluster.
type plan struct {
	client    *client.Client
	in        api.MergeRequest
	snap      *odb.Snapshot
	code      map[string]*code // by package
	inProject map[string]bool  // by KIND/NAME
	result    merge.Result
	out       api.Merge

	// The documents contain the cluster's retained values, so they are valid only for snap's revision.
	documents    []api.Document
	packages     []api.Package     // those that are copied
	deploysFirst bool              // the release cannot apply packages together with documents
	deployErrors []api.MergeNotice // apply only with deploysFirst, because the documents may resolve them
}

func (t Transport) planMerge(ctx context.Context, in api.MergeRequest) (api.Merge, error) {
	p, err := t.newPlan(ctx, in)
	if err != nil {
		return api.Merge{}, err
	}
	return p.out, nil
}

func (t Transport) newPlan(ctx context.Context, in api.MergeRequest) (*plan, error) {
	snap, err := t.snapshot(ctx, 0)
	if err != nil {
		return nil, err
	}
	if in.Revision != 0 && in.Revision != snap.Revision() {
		return nil, odb.Errorf(odb.Conflict, "merge", "", "the cluster is at revision %d, not %d; nothing was changed; plan again", snap.Revision(), in.Revision)
	}
	p := &plan{client: t.Client, in: in, snap: snap, code: map[string]*code{}, inProject: map[string]bool{}}
	p.out = api.Merge{Revision: snap.Revision(), Changes: []api.Change{}}
	if err := p.merge(ctx); err != nil {
		return nil, err
	}
	p.result.Risks = slices.Insert(p.result.Risks, 0, api.MergeNotice{
		Code: codeOlderRelease,
		Message: "this cluster cannot record promotions until all its members are upgraded: every difference needs an answer, " +
			"renames and deletions are not copied, calls are not verified, and only a rollback undoes the promotion",
	})
	if len(p.result.Errors) == 0 {
		p.resolve()
	}
	if len(p.result.Errors) == 0 && len(p.documents) > 0 {
		if err := p.validate(ctx); err != nil {
			return nil, err
		}
	}
	p.addCodeVariables()
	r := p.result
	p.out.Digest, p.out.Items, p.out.Conflicts, p.out.Errors, p.out.Risks = r.Digest(), append([]api.MergeItem{}, r.Items...), r.Conflicts(), r.Errors, r.Risks
	for _, item := range r.Items {
		if item.Kind == merge.KindPackage {
			p.out.Packages = append(p.out.Packages, p.code[item.Name].planned)
		}
	}
	return p, nil
}

func (p *plan) merge(ctx context.Context) (err error) {
	input := merge.Input{
		Source: p.in.Source, Target: p.snap, Select: p.in.Select, Answers: p.in.Answers,
		Compile: func(copied []odb.Package) error { return p.compile(ctx, copied) },
	}
	for _, file := range p.in.Documents {
		docs, err := odb.ParseDocuments(file.Name, []byte(file.Text))
		if err != nil {
			return err
		}
		if slices.Contains(p.in.Local, file.Name) {
			input.Local = append(input.Local, docs...)
		} else {
			input.Documents = append(input.Documents, docs...)
		}
		for _, doc := range docs {
			p.inProject[doc.Kind+"/"+odb.CleanName(doc.Name)] = true
		}
	}
	if input.Packages, err = p.compareCode(ctx); err == nil {
		p.result, err = merge.Merge(input)
	}
	return err
}

// resolve checks the changes as far as that is possible without the cluster, and writes their documents.
func (p *plan) resolve() {
	for _, c := range p.result.Changes {
		switch c.Op {
		case odb.Rename:
			p.fail(codeOlderRelease, c.Kind+"/"+c.NewName, "this cluster's release cannot promote a rename; rename %s there first, or retain its name", c.Key())
			return
		case odb.Delete: // a service, which the new version of its package removes
		default:
			text, _ := json.Marshal(map[string]any{"kind": c.Kind, "name": c.Name, "spec": c.Spec}) //nolint:errcheck // the spec is valid JSON
			p.documents = append(p.documents, api.Document{Name: c.Key(), Text: string(text)})
		}
	}
	resolved := promote.Resolve(p.snap, p.result.Changes, promote.Secrets{
		Seal: maskSecrets, Open: func(_, _, _ string, _ odb.Secret) (string, error) { return "", errors.ErrUnsupported },
	})
	p.result.Errors, p.out.MissingVariables = resolved.Errors, resolved.MissingVariables
	for _, c := range resolved.Planned {
		p.out.Changes = append(p.out.Changes, api.Change{Op: c.Op, Kind: c.Kind, Name: c.Name, Diff: append([]odb.FieldDiff{}, c.Diff...)})
		p.checkQueues(c.Change, resolved.After)
	}
	p.checkDuplicates(resolved.After)
}

// maskSecrets hides the plaintext secrets in a spec that is only displayed. It rejects placeholders,
// because the app cannot check that the cluster's key matches a copied certificate.
func maskSecrets(kind, name string, spec, _ odb.Spec) error {
	var faults odb.Faults
	_ = odb.EachSecret(spec, func(pointer string, s *odb.Secret) error { // only the visitor could fail
		if s.Ref() == api.SecretPlaceholder {
			faults = append(faults, odb.Fault{Pointer: pointer, Code: api.FaultSecretMissing, Message: "secrets are not copied; enter the value for this cluster"})
		} else if s.Clear() != "" {
			*s = odb.SecretRef(api.SecretPlaceholder)
		}
		return nil
	})
	return faults.Err("plan", kind+"/"+name)
}

// validate has the cluster plan the changes, which also checks the user's role and what its members support.
func (p *plan) validate(ctx context.Context) error {
	planned, err := p.client.Plan(ctx, api.PlanRequest{Documents: p.documents, Packages: p.packages})
	if rejectsPackages(err) {
		p.deploysFirst, p.result.Errors = true, p.deployErrors
		if p.copiesDefinitions() {
			p.result.Risks = append(p.result.Risks, api.MergeNotice{
				Code: codeTwoRevisions, Message: "this cluster's release needs two revisions: the new code runs with the previous definitions until the second one is applied",
			})
		}
		planned, err = p.client.Plan(ctx, api.PlanRequest{Documents: p.documents})
	}
	if rejection, ok := errors.AsType[*api.Problem](err); ok && rejection.Code == api.CodeInvalid {
		p.result.Errors = append(p.result.Errors, api.MergeNotice{Code: api.CodeInvalid, Message: rejection.Error()})
		return nil
	}
	p.out.Warnings = planned.Warnings
	for _, pkg := range planned.Packages { // these warnings take the documents into account
		if c := p.code[pkg.Package]; c != nil {
			c.planned.Warnings = pkg.Warnings
		}
	}
	return err
}

// rejectsPackages reports whether a plan failed because the release does not know that field.
func rejectsPackages(err error) bool {
	rejection, ok := errors.AsType[*api.Problem](err)
	return ok && len(rejection.Errors) == 1 && rejection.Errors[0].Pointer == "/packages"
}

// copiesDefinitions reports whether the plan changes more than a deployment does.
func (p *plan) copiesDefinitions() bool {
	return slices.ContainsFunc(p.result.Items, func(item api.MergeItem) bool { return item.Action == api.MergeCopy && item.Kind != merge.KindPackage })
}

func (p *plan) fail(code, item, format string, args ...any) {
	p.result.Errors = append(p.result.Errors, notice(code, item, format, args...))
}

func notice(code, item, format string, args ...any) api.MergeNotice {
	return api.MergeNotice{Code: code, Item: item, Message: item + ": " + fmt.Sprintf(format, args...)}
}
