package quickjs

import "signalbox.internal/node/internal/runtime/engine"

// The types that all engines share.
//
//nolint:revive // they are documented in package engine
type (
	Source         = engine.Source
	Message        = engine.Message
	BuildError     = engine.BuildError
	Checked        = engine.Checked
	CheckedService = engine.CheckedService
	TestOptions    = engine.TestOptions
	TestReport     = engine.TestReport
	TestResult     = engine.TestResult
	TestError      = engine.TestError
)
