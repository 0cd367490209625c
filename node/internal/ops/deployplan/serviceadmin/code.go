package serviceadmin

import (
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/serviceapi"
)

// What deployment says of code, in the words of the API.

func deployedOf(packages []deploy.PackageResult) []serviceapi.DeployedPackage {
	out := make([]serviceapi.DeployedPackage, len(packages))
	for i, p := range packages {
		out[i] = serviceapi.DeployedPackage{Package: p.Package, Hash: p.Hash, Services: p.Services, Changed: p.Changed, Warnings: deployplan.MessagesOf(p.Package, p.Warnings)}
	}
	return out
}

func checkedOf(c deploy.Checked) serviceapi.CheckedPackage {
	out := serviceapi.CheckedPackage{
		Package: c.Package, Hash: c.Hash, Current: c.Current, OK: len(c.Errors) == 0,
		Services: []serviceapi.CheckedService{}, Changes: []serviceapi.ServiceChange{},
		Messages: deployplan.MessagesOf(c.Package, c.Errors), Warnings: deployplan.MessagesOf(c.Package, c.Warnings),
	}
	for _, s := range c.Services {
		out.Services = append(out.Services, serviceapi.CheckedService{
			Name: s.Name, Doc: s.Doc, Input: s.Input, Output: s.Output, TimeoutMS: s.Timeout.Milliseconds(),
			File: s.File, Line: s.Line, Column: s.Column, Calls: callsOf(s.Uses),
		})
	}
	for _, change := range c.Changes {
		out.Changes = append(out.Changes, serviceapi.ServiceChange{Op: string(change.Op), Service: change.Name})
	}
	return out
}

func callsOf(uses []service.Use) []serviceapi.ServiceCall {
	out := make([]serviceapi.ServiceCall, len(uses))
	for i, u := range uses {
		out[i] = serviceapi.ServiceCall{Kind: u.Kind, Name: u.Name, File: u.File, Line: u.Line, Column: u.Column}
	}
	return out
}

func testReportOf(r engine.TestReport) serviceapi.TestReport {
	out := serviceapi.TestReport{
		Package: r.Package, Passed: r.Passed, Failed: r.Failed, Skipped: r.Skipped,
		DurationMS: milliseconds(r.Duration), Tests: make([]serviceapi.TestResult, len(r.Tests)), Messages: []api.BuildMessage{},
	}
	for i, t := range r.Tests {
		out.Tests[i] = serviceapi.TestResult{File: t.File, Name: t.Name, Line: t.Line, OK: t.OK, Skipped: t.Skipped, DurationMS: milliseconds(t.Duration), Log: t.Log}
		if e := t.Error; e != nil {
			out.Tests[i].Error = &serviceapi.TestError{Message: e.Message, File: e.File, Line: e.Line, Column: e.Column, Stack: e.Stack}
		}
	}
	return out
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
