package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

// CheckRequest is an alias for [api.CheckRequest].
type CheckRequest = api.CheckRequest

// CheckedPackage is an alias for [api.CheckedPackage].
type CheckedPackage = api.CheckedPackage

// CheckedService is an alias for [api.CheckedService].
type CheckedService = api.CheckedService

// ServiceChange is an alias for [api.ServiceChange].
type ServiceChange = api.ServiceChange

// ServiceCall is an alias for [api.ServiceCall].
type ServiceCall = api.ServiceCall

// Calls is an alias for [api.Calls].
type Calls = api.Calls

// Caller is an alias for [api.Caller].
type Caller = api.Caller

// TestRequest is an alias for [api.TestRequest].
type TestRequest = api.TestRequest

// TestReport is an alias for [api.TestReport].
type TestReport = api.TestReport

// TestResult is an alias for [api.TestResult].
type TestResult = api.TestResult

// TestError is an alias for [api.TestError].
type TestError = api.TestError

// Check compiles packages and says what deploying them would do; nothing changes.
func (c *Client) Check(ctx context.Context, in CheckRequest) ([]CheckedPackage, error) {
	return items(Call(ctx, c, serviceapi.CheckPackages, wire.Body[CheckRequest]{Body: in}))
}

// Test runs the tests of a package that need not be deployed.
func (c *Client) Test(ctx context.Context, in TestRequest) (TestReport, error) {
	return Call(ctx, c, serviceapi.TestPackage, wire.Body[TestRequest]{Body: in})
}

// Calls says what a service calls and what calls it.
func (c *Client) Calls(ctx context.Context, name string) (Calls, error) {
	return Call(ctx, c, serviceapi.ListCalls, wire.Name{Name: name})
}
