package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/deployment"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// Code that is only looked at runs on a node that serves: these bounds keep it from
// taking more than a core for a while.
const (
	maxTestTime   = time.Minute
	maxTestEach   = 30 * time.Second
	maxTests      = 5000
	maxTestOutput = 1 << 20 // characters of what tests log and throw
)

// checkPackages says what the deployment of packages would do.
func (a *API) checkPackages(c *endpoint.Call) (any, error) {
	in, err := decode[api.CheckRequest](c)
	if err != nil {
		return nil, err
	}
	sources, err := deployment.SourcesOf(in.Packages)
	if err == nil {
		err = deployment.MayRun(c, sources...)
	}
	if err != nil {
		return nil, err
	}
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	done, err := a.env.CheckSlot(c.Context())
	if err != nil {
		return nil, err
	}
	defer done()
	checked, err := a.cfg.Deployer.Check(c.Context(), snap, sources)
	if err != nil {
		return nil, deployment.Problem(c, err)
	}
	var changed []string
	for _, p := range checked {
		if p.Hash != p.Current {
			changed = append(changed, p.Package)
		}
	}
	waiting := a.cfg.Changes.Backlog.Sample(c.Context(), changed...)
	items := make([]api.CheckedPackage, len(checked))
	for i, p := range checked {
		p.Warnings = append(p.Warnings, a.cfg.Changes.Code.Warnings(snap, p.Services, waiting)...)
		items[i] = checkedOf(p)
	}
	return api.List[api.CheckedPackage]{Items: items}, nil
}

// testPackage runs a package's tests.
func (a *API) testPackage(c *endpoint.Call) (any, error) {
	in, err := decode[api.TestRequest](c)
	if err != nil {
		return nil, err
	}
	sources, err := deployment.SourcesOf([]api.Package{in.Package})
	if err == nil {
		err = deployment.MayRun(c, sources...)
	}
	if err != nil {
		return nil, err
	}
	if in.TimeoutMS < 0 || in.TimeoutMS > maxTestEach.Milliseconds() {
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "timeout_ms %d is out of range; use 1 to %d", in.TimeoutMS, maxTestEach.Milliseconds())
	}
	c.About("package", sources[0].Name)
	done, err := a.env.CheckSlot(c.Context())
	if err != nil {
		return nil, err
	}
	defer done()
	ctx, cancel := context.WithTimeout(c.Context(), maxTestTime)
	defer cancel()
	ran, err := a.cfg.Deployer.Test(ctx, sources[0], in.Filter, time.Duration(in.TimeoutMS)*time.Millisecond)
	report := testReportOf(ran)
	if build, ok := errors.AsType[*engine.BuildError](err); ok {
		report.Messages, err = deployment.MessagesOf(build.Package, build.Messages), nil
	}
	report.OK = err == nil && report.Failed == 0 && len(report.Messages) == 0
	switch {
	case errors.Is(err, context.DeadlineExceeded) && c.Context().Err() == nil:
		report.Cut = fmt.Sprintf("the tests exceeded the total time limit of %v; the remaining tests did not run", maxTestTime)
	case err != nil:
		return nil, deployment.Problem(c, err)
	}
	truncate(&report)
	return report, nil
}

// truncate cuts a report that nobody would read to its end.
func truncate(r *api.TestReport) {
	if n := len(r.Tests); n > maxTests {
		r.Tests = r.Tests[:maxTests]
		r.Cut = cmp.Or(r.Cut, fmt.Sprintf("found %d tests; showing the first %d", n, maxTests))
	}
	left := maxTestOutput
	take := func(s string) string {
		if len(s) > left {
			s = textlimit.Prefix(s, left)
			r.Cut = cmp.Or(r.Cut, "the test output was truncated")
		}
		left -= len(s)
		return s
	}
	for i := range r.Tests {
		if e := r.Tests[i].Error; e != nil {
			e.Message, e.Stack = take(e.Message), take(e.Stack)
		}
	}
	for i := range r.Tests {
		for j, line := range r.Tests[i].Log {
			r.Tests[i].Log[j] = take(line)
		}
	}
}

// listCalls says what a service calls and what calls it.
func (a *API) listCalls(c *endpoint.Call) (any, error) {
	name := odb.CleanName(c.Param("name"))
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	_, defined := snap.Get("service", name)
	info, runs := a.cfg.Services.Get(name)
	if !defined && !runs {
		return nil, endpoint.NotFound("service", name)
	}
	out := api.Calls{Callers: []api.Caller{}, Used: changeset.References(snap, "service", name)}
	uses, known := a.cfg.Services.Uses(name)
	out.Known, out.Calls = known, callsOf(outgoing.Resolve(snap, info.Spec, uses))
	callers := a.cfg.Services.Callers(name)
	for _, caller := range slices.Sorted(maps.Keys(callers)) {
		for _, u := range callers[caller] {
			out.Callers = append(out.Callers, api.Caller{Service: caller, File: u.File, Line: u.Line, Column: u.Column})
		}
	}
	return out, nil
}
