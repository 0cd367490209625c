package serviceadmin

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
	"signalbox.internal/node/internal/ops/consequence"
	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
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
func (h Handlers) checkPackages(c *endpoint.Call, in wire.Body[serviceapi.CheckRequest]) (api.List[serviceapi.CheckedPackage], error) {
	sources, err := deployplan.SourcesOf(in.Body.Packages)
	if err == nil {
		err = deployplan.MayRun(c, sources...)
	}
	if err != nil {
		return api.List[serviceapi.CheckedPackage]{}, err
	}
	snap, err := c.Readable()
	if err != nil {
		return api.List[serviceapi.CheckedPackage]{}, err
	}
	done, err := c.Env.CheckSlot(c.Context())
	if err != nil {
		return api.List[serviceapi.CheckedPackage]{}, err
	}
	defer done()
	checked, err := h.Deployer.Check(c.Context(), snap, sources)
	if err != nil {
		return api.List[serviceapi.CheckedPackage]{}, deployplan.Problem(c, err)
	}
	var changed []string
	for _, p := range checked {
		if p.Hash != p.Current {
			changed = append(changed, p.Package)
		}
	}
	waiting := h.Changes.Backlog.Sample(c.Context(), changed...)
	items := make([]serviceapi.CheckedPackage, len(checked))
	for i, p := range checked {
		p.Warnings = append(p.Warnings, h.Changes.Code.Warnings(snap, p.Services, waiting)...)
		items[i] = checkedOf(p)
		change := consequence.Change{Before: snap, Changes: p.Changes, Files: map[string]map[string][]byte{p.Hash: sources[i].Files}}
		items[i].Consequences, _ = h.Changes.Consequences(c, change)
	}
	return api.List[serviceapi.CheckedPackage]{Items: items}, nil
}

// testPackage runs a package's tests.
func (h Handlers) testPackage(c *endpoint.Call, in wire.Body[serviceapi.TestRequest]) (serviceapi.TestReport, error) {
	sources, err := deployplan.SourcesOf([]api.Package{in.Body.Package})
	if err == nil {
		err = deployplan.MayRun(c, sources...)
	}
	if err != nil {
		return serviceapi.TestReport{}, err
	}
	if in.Body.TimeoutMS < 0 || in.Body.TimeoutMS > maxTestEach.Milliseconds() {
		return serviceapi.TestReport{}, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "timeout_ms %d is out of range; use 1 to %d", in.Body.TimeoutMS, maxTestEach.Milliseconds())
	}
	c.About("package", sources[0].Name)
	done, err := c.Env.CheckSlot(c.Context())
	if err != nil {
		return serviceapi.TestReport{}, err
	}
	defer done()
	ctx, cancel := context.WithTimeout(c.Context(), maxTestTime)
	defer cancel()
	ran, err := h.Deployer.Test(ctx, sources[0], in.Body.Filter, time.Duration(in.Body.TimeoutMS)*time.Millisecond)
	report := testReportOf(ran)
	if build, ok := errors.AsType[*engine.BuildError](err); ok {
		report.Messages, err = deployplan.MessagesOf(build.Package, build.Messages), nil
	}
	report.OK = err == nil && report.Failed == 0 && len(report.Messages) == 0
	switch {
	case errors.Is(err, context.DeadlineExceeded) && c.Context().Err() == nil:
		report.Cut = fmt.Sprintf("the tests exceeded the total time limit of %v; the remaining tests did not run", maxTestTime)
	case err != nil:
		return serviceapi.TestReport{}, deployplan.Problem(c, err)
	}
	truncate(&report)
	return report, nil
}

// truncate cuts a report that nobody would read to its end.
func truncate(r *serviceapi.TestReport) {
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
func (h Handlers) listCalls(c *endpoint.Call, in wire.Name) (serviceapi.Calls, error) {
	name := odb.CleanName(in.Name)
	snap, err := c.Readable()
	if err != nil {
		return serviceapi.Calls{}, err
	}
	_, defined := snap.Get("service", name)
	info, runs := h.Services.Get(name)
	if !defined && !runs {
		return serviceapi.Calls{}, endpoint.NotFound("service", name)
	}
	out := serviceapi.Calls{Callers: []serviceapi.Caller{}, Used: changeset.References(snap, "service", name)}
	uses, known := h.Services.Uses(name)
	out.Known, out.Calls = known, callsOf(outgoing.Resolve(snap, info.Spec, uses))
	callers := h.Services.Callers(name)
	for _, caller := range slices.Sorted(maps.Keys(callers)) {
		for _, u := range callers[caller] {
			out.Callers = append(out.Callers, serviceapi.Caller{Service: caller, File: u.File, Line: u.Line, Column: u.Column})
		}
	}
	return out, nil
}
