package older

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"signalbox.internal/app/problem"
	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

const (
	maxAttempts = 3                // at a revision that others keep changing
	commitTime  = 10 * time.Minute // for a deployment and an apply
)

// applyMerge commits a plan. If another revision intervenes, it plans again and requires the same digest.
func (t Transport) applyMerge(ctx context.Context, in api.MergeRequest) (api.Merge, error) {
	for attempt := 1; ; attempt++ {
		p, err := t.newPlan(ctx, in)
		if err == nil {
			err = p.reject()
		}
		if err != nil {
			return api.Merge{}, err
		}
		if err = p.commit(ctx); statusOf(err) != http.StatusConflict || attempt == maxAttempts {
			p.out.Applied = err == nil
			return p.out, err
		}
		in.Digest = p.out.Digest
	}
}

// reject returns why the plan cannot be applied, as a current cluster does.
func (p *plan) reject() error {
	switch {
	case p.in.Digest != "" && p.in.Digest != p.out.Digest:
		return p.attach(problem.Refuse(http.StatusConflict, api.CodeConflict, "the plan is no longer the one that was reviewed; nothing was changed; review it again"))
	case p.out.Conflicts > 0:
		return p.attach(problem.Refuse(http.StatusConflict, api.CodeConflict, "the plan has conflicts; nothing was changed; answer each with take or keep"))
	case len(p.out.Errors) > 0:
		return p.attach(problem.Refuse(http.StatusUnprocessableEntity, api.CodeInvalid, "the plan has errors; nothing was changed"))
	}
	return nil
}

// attach adds the plan to a problem.
func (p *plan) attach(rejection *api.Problem) (err error) {
	for _, e := range p.out.Errors {
		rejection.Errors = append(rejection.Errors, odb.Fault{Code: e.Code, Message: e.Message})
	}
	if rejection.Details, err = json.Marshal(p.out); err != nil {
		return err
	}
	return rejection
}

func (p *plan) commit(ctx context.Context) error {
	if len(p.documents) == 0 {
		p.out.Running = true
		return nil
	}
	// A finding starts when it is first observed, and existing ones must not count against the change.
	if _, err := p.client.Status(ctx); err != nil {
		return err
	}
	if p.deploysFirst {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), commitTime) // leaving the page must not stop it halfway
		defer cancel()
		return p.deployAndApply(ctx)
	}
	applied, err := p.apply(ctx, p.packages)
	p.out.Changes = applied.Changes
	return err
}

func (p *plan) apply(ctx context.Context, packages []api.Package) (api.Applied, error) {
	applied, err := p.client.Apply(ctx, api.ApplyRequest{
		Documents: p.documents, Packages: packages, Revision: p.out.Revision, Reason: p.in.Reason, Force: p.in.Force && packages != nil,
	})
	if err == nil {
		p.out.Revision, p.out.Running, p.out.Problems = applied.Revision, applied.Running, applied.Problems
	}
	return applied, err
}

// deployAndApply commits the code and then the definitions. A deployment checks only the versions
// of its packages, so any other change shows as a gap in the revisions.
func (p *plan) deployAndApply(ctx context.Context) error {
	base := map[string]string{}
	for _, pkg := range p.packages {
		base[pkg.Name] = p.code[pkg.Name].planned.Current
	}
	deployed, err := p.client.Deploy(ctx, api.DeployRequest{Packages: p.packages, Base: base, Reason: p.in.Reason, Force: p.in.Force})
	if err != nil && !isRejection(err) && p.copiesDefinitions() {
		return p.attach(problem.Refuse(http.StatusBadGateway, codePartlyApplied,
			"the code may have been deployed, but the definitions were not applied: %v; promote again to copy the rest", err))
	}
	if err != nil {
		return err
	}
	p.out.Revision, p.out.Running = deployed.Revision, true
	if !p.copiesDefinitions() {
		return nil
	}
	outcome := "were not applied"
	if deployed.Revision > p.snap.Revision()+1 {
		err = errors.New("the cluster was changed during the deployment")
	} else if _, err = p.apply(ctx, nil); err == nil {
		return nil
	} else if !isRejection(err) {
		outcome = "may not have been applied"
	}
	return p.attach(problem.Refuse(http.StatusFailedDependency, codePartlyApplied,
		"the code is active as revision %d, but the definitions %s: %v; promote again to copy the rest, or roll back to revision %d",
		deployed.Revision, outcome, err, deployed.Revision-1))
}

// isRejection reports whether a failed request certainly changed nothing.
func isRejection(err error) bool { return statusOf(err)/100 == 4 }
