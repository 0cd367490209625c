package demo_test

import (
	"log/slog"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
)

// The packages' own tests pass on the engine that runs their services.
func TestPackagesTests(t *testing.T) {
	t.Parallel()
	engine, err := quickjs.New(quickjs.Config{Log: slog.New(slog.DiscardHandler), Models: generate.Load})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(engine.Close)
	for _, src := range sources(t) {
		t.Run(src.Name, func(t *testing.T) {
			t.Parallel()
			src.Files = effective.Code(src.Files).Over(src.Files)
			report, err := engine.Test(t.Context(), src, quickjs.TestOptions{Timeout: testkit.Patience})
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range report.Tests {
				if !r.OK && !r.Skipped {
					t.Errorf("%s: %s: %s\n%s", r.File, r.Name, r.Error.Message, r.Error.Stack)
				}
			}
			if report.Passed == 0 || report.Skipped > 0 {
				t.Errorf("%d tests passed and %d were skipped, want all to run", report.Passed, report.Skipped)
			}
		})
	}
}
