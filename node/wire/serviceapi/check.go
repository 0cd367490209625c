package serviceapi

import (
	"encoding/json"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
)

// CheckRequest is code to be looked at without deploying it.
type CheckRequest struct {
	Packages []api.Package `json:"packages"`
}

// CheckedPackage is what the deployment of a package would do.
type CheckedPackage struct {
	Package  string             `json:"package" jsonschema:"package name, which may come from signalbox.yaml"`
	OK       bool               `json:"ok" jsonschema:"the package can be deployed"`
	Hash     string             `json:"hash,omitempty" jsonschema:"version that a deployment would create"`
	Current  string             `json:"current,omitempty" jsonschema:"currently active version"`
	Services []CheckedService   `json:"services"`
	Changes  []ServiceChange    `json:"changes" jsonschema:"changes to service definitions; empty if this code is already active"`
	Messages []api.BuildMessage `json:"messages" jsonschema:"why the package cannot be deployed"`
	Warnings []api.BuildMessage `json:"warnings"`

	Consequences []base.Notice `json:"consequences,omitempty" jsonschema:"what the change does to callers, partners and stored data; a review should confirm each"`
}

// CheckedService is a service of a package as its code declares it.
type CheckedService struct {
	Name      string          `json:"name"`
	Doc       string          `json:"doc,omitempty"`
	Input     json.RawMessage `json:"input,omitempty" jsonschema:"JSON Schema; absent if any JSON is accepted"`
	Output    json.RawMessage `json:"output,omitempty" jsonschema:"JSON Schema; absent if the output is unspecified"`
	TimeoutMS int64           `json:"timeout_ms,omitempty" jsonschema:"absent if the node's default applies"`
	File      string          `json:"file"`
	Line      int             `json:"line"`
	Column    int             `json:"column"`
	Calls     []ServiceCall   `json:"calls"`
}

// ServiceChange is what a deployment does to a service.
type ServiceChange struct {
	Op      string `json:"op" jsonschema:"create, update or delete"`
	Service string `json:"service"`
}

// ServiceCall is a place in the code of a service where it calls something.
type ServiceCall struct {
	Kind   string `json:"kind" jsonschema:"service, or the type of the outgoing connection: http, sql"`
	Name   string `json:"name" jsonschema:"empty if the name is computed at run time"`
	File   string `json:"file"`
	Line   int    `json:"line"`
	Column int    `json:"column"`
}

// Calls says what a service calls and what calls it.
type Calls struct {
	Known   bool            `json:"known" jsonschema:"false if the code cannot be analysed because the service is compiled into the node or is not running"`
	Calls   []ServiceCall   `json:"calls" jsonschema:"services and connections that the code references, including in the package files it uses"`
	Callers []Caller        `json:"callers" jsonschema:"services whose code references this service"`
	Used    []api.Reference `json:"used" jsonschema:"definitions that reference this service, such as channels"`
}

// Caller is a place where another service calls one.
type Caller struct {
	Service string `json:"service"`
	File    string `json:"file"`
	Line    int    `json:"line"`
	Column  int    `json:"column"`
}

// TestRequest is a package whose tests are to run.
type TestRequest struct {
	Package   api.Package `json:"package"`
	Filter    string      `json:"filter,omitempty" jsonschema:"run only tests whose \"file: name\" contains this text"`
	TimeoutMS int64       `json:"timeout_ms,omitempty" jsonschema:"timeout per test; default 5000, at most 30000"`
}

// TestReport is the outcome of a package's tests.
type TestReport struct {
	Package    string             `json:"package"`
	OK         bool               `json:"ok" jsonschema:"the package compiles and no test failed"`
	Passed     int                `json:"passed"`
	Failed     int                `json:"failed"`
	Skipped    int                `json:"skipped"`
	DurationMS float64            `json:"duration_ms"`
	Tests      []TestResult       `json:"tests"`
	Messages   []api.BuildMessage `json:"messages" jsonschema:"why the package does not compile"`
	Cut        string             `json:"cut,omitempty" jsonschema:"why tests or parts of their output are missing"`
}

// TestResult is the outcome of one test.
type TestResult struct {
	File       string     `json:"file"`
	Name       string     `json:"name" jsonschema:"test name including its groups, such as prices > rounds"`
	Line       int        `json:"line,omitempty" jsonschema:"line on which the test starts"`
	OK         bool       `json:"ok"`
	Skipped    bool       `json:"skipped,omitempty"`
	DurationMS float64    `json:"duration_ms"`
	Error      *TestError `json:"error,omitempty"`
	Log        []string   `json:"log,omitempty"`
}

// TestError says why a test failed, and where.
type TestError struct {
	Message string `json:"message"`
	File    string `json:"file,omitempty"`
	Line    int    `json:"line,omitempty"`
	Column  int    `json:"column,omitempty"`
	Stack   string `json:"stack,omitempty"`
}
