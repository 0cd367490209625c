package services

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
)

func newTest(a *app) *cobra.Command {
	t := tester{a: a}
	cmd := &cobra.Command{
		Use: "test PATH...", Short: "Run package tests",
		Long: `Runs package tests (*.test.ts) in the same engine and with the same limits as
deployed services. No node is required. Tests cannot access external systems;
the test kit, @signalbox/sdk/test, mocks everything that a service calls. npm
packages are bundled from node_modules, as they are by "signalbox deploy".

In a Python package, the tests are the unittest classes and test functions in
test_*.py and *_test.py, and the kit is signalbox.testing. They need only an
interpreter, and are not sandboxed. For fixtures, parameters or a debugger, run
pytest in the package's folder instead.

If a package does not compile or a test fails, the source location is shown and
the exit code is 1.`,
		Example: `  signalbox test orders
  signalbox test orders rates --run rounding -v
  signalbox test . -o json | jq '.[].failed'`,
		Args: command.Args(1, -1, "PATH"),
		RunE: func(cmd *cobra.Command, given []string) error { return t.run(cmd.Context(), given) },
	}
	cmd.Flags().StringVar(&t.opts.Filter, "run", "", "run only tests whose \"file: name\" contains this text")
	cmd.Flags().DurationVar(&t.opts.Timeout, "timeout", 5*time.Second, "timeout for each test")
	cmd.Flags().StringVar(&t.python, "python", "", "interpreter for Python packages (default: SIGNALBOX_PYTHON, or python3)")
	cmd.Flags().BoolVarP(&t.verbose, "verbose", "v", false, "also show passing tests and their log output")
	return cmd
}

// tester is one run of test.
type tester struct {
	a       *app
	opts    engine.TestOptions
	verbose bool
	python  string
}

// testReport is the outcome of one package as scripts get it.
type testReport struct {
	engine.TestReport
	DurationMS float64            `json:"duration_ms"`
	OK         bool               `json:"ok"`
	Messages   []api.BuildMessage `json:"messages,omitempty"` // of a package that does not compile
}

func (t *tester) run(ctx context.Context, paths []string) error {
	if t.opts.Timeout <= 0 {
		return command.Usagef("invalid --timeout %s: must be positive", t.opts.Timeout)
	}
	found, err := deploy.FindPackages(paths...)
	if err != nil {
		return err
	}
	return t.test(ctx, found)
}

// test runs the tests of packages and fails if any of them does.
func (t *tester) test(ctx context.Context, found []deploy.Found) error {
	scripts, err := quickjs.New(quickjs.Config{Log: slog.New(slog.DiscardHandler), Models: generate.Load}) //nolint:contextcheck // the engine outlives the command's context by its Close
	if err != nil {
		return err
	}
	defer scripts.Close()
	configured, _ := t.a.Env.LookupEnv("SIGNALBOX_PYTHON")
	workers := python.New(python.Config{Interpreter: cmp.Or(t.python, configured, command.DefaultPython()), Log: slog.New(slog.DiscardHandler)})
	defer workers.Close()
	engines := deploy.Engines{engine.TypeScript: scripts, engine.Python: workers}
	reports := make([]testReport, 0, len(found))
	failed := 0
	for i := range found {
		if found[i].Engine() == engine.Python {
			if _, err := workers.Interpreter(ctx); err != nil {
				return fmt.Errorf("test package %s: %w; install Python, or select an interpreter with --python=PATH", found[i].Name, cmp.Or(errors.Unwrap(err), err))
			}
		}
		r, err := t.pkg(ctx, engines[found[i].Engine()], &found[i])
		if err != nil {
			return err
		}
		if !r.OK {
			failed++
		}
		reports = append(reports, r)
	}
	if t.a.Flags.Output != command.OutputTable {
		if err := t.a.Show(reports, nil); err != nil {
			return err
		}
	}
	if failed > 0 {
		return command.Failf(command.ExitFailed, "test: %d of %s failed", failed, screen.Plural(len(found), "package"))
	}
	return t.a.Out.Err
}

// pkg runs the tests of one package and, for people, tells about them at once.
func (t *tester) pkg(ctx context.Context, runner engine.Engine, found *deploy.Found) (testReport, error) {
	src, err := runnable(found)
	if err != nil {
		return testReport{}, err
	}
	report, generated := engine.TestReport{Package: found.Name}, effective.Code(found.Files)
	src.Files = generated.Over(src.Files)
	switch {
	case len(generated.Errors) > 0:
		err = generated.Err(found.Name)
	case len(found.Errors) > 0:
		err = &engine.BuildError{Messages: found.Errors}
	case len(found.TestErrors) > 0:
		err = &engine.BuildError{Messages: found.TestErrors}
	default:
		report, err = runner.Test(ctx, src, t.opts)
	}
	r := testReport{TestReport: report, DurationMS: float64(report.Duration.Microseconds()) / 1000}
	r.Tests = command.NotNil(r.Tests)
	if build, ok := errors.AsType[*engine.BuildError](err); ok {
		r.Messages = buildMessages(found.Name, build.Messages)
	} else if err != nil {
		return r, fmt.Errorf("test package %s: %w", found.Name, err)
	}
	r.OK = err == nil && report.Failed == 0
	if t.a.Flags.Output == command.OutputTable {
		t.tell(found, r)
	}
	return r, nil
}

// runnable is a package as the engine takes it.
func runnable(found *deploy.Found) (engine.Source, error) {
	src := engine.Source{Name: found.Name, Files: found.Files}
	settings, err := found.Check()
	if err != nil || settings == nil {
		return src, err
	}
	if src.Settings, err = json.Marshal(settings); err != nil {
		return src, fmt.Errorf("read settings of package %s: %w", found.Name, err)
	}
	return src, nil
}

// tell writes the outcome of one package: what failed with its place, then one
// line for the package.
func (t *tester) tell(found *deploy.Found, r testReport) {
	o := t.a.Out
	for _, m := range r.Messages {
		showPlace(o, found, m)
	}
	for _, x := range r.Tests {
		t.tellOne(found, x)
	}
	summary := fmt.Sprintf("%s, %d passed", screen.Clean(found.Name), r.Passed)
	if r.Failed > 0 {
		summary += fmt.Sprintf(", %d failed", r.Failed)
	}
	if r.Skipped > 0 {
		summary += fmt.Sprintf(", %d skipped", r.Skipped)
	}
	switch {
	case len(r.Messages) > 0:
		o.Line("%s  %s: %s", o.Paint(screen.Red, "FAIL"), screen.Clean(found.Name), "does not compile")
	case r.Failed > 0:
		o.Line("%s  %s (%s)", o.Paint(screen.Red, "FAIL"), summary, r.Duration.Round(time.Millisecond))
	case len(r.Tests) == 0:
		o.Line("%s    %s: %s", o.Paint(screen.Yellow, "?"), screen.Clean(found.Name), screen.Pick(t.opts.Filter == "", "no tests", "no test matches --run"))
	default:
		o.Line("%s    %s (%s)", o.Paint(screen.Green, "ok"), summary, r.Duration.Round(time.Millisecond))
	}
}

func (t *tester) tellOne(found *deploy.Found, x engine.TestResult) {
	o := t.a.Out
	name := screen.Clean(found.Path(x.File) + ": " + x.Name)
	took := x.Duration.Round(10 * time.Microsecond)
	switch {
	case x.Skipped:
		if t.verbose {
			o.Line("%s %s", o.Paint(screen.Yellow, "--- SKIP:"), name)
		}
		return
	case x.OK && !t.verbose:
		return
	case x.OK:
		o.Line("%s %s (%s)", o.Paint(screen.Green, "--- PASS:"), name, took)
	default:
		o.Line("%s %s (%s)", o.Paint(screen.Red, "--- FAIL:"), name, took)
	}
	for _, l := range x.Log {
		o.Line("    %s", screen.CleanLine(l))
	}
	if x.Error != nil {
		t.tellError(found, x.Error)
	}
}

// tellError shows why a test failed, with the line of the source.
func (t *tester) tellError(found *deploy.Found, e *engine.TestError) {
	o := t.a.Out
	at := ""
	if e.File != "" {
		at = api.BuildMessage{File: found.Path(e.File), Line: e.Line, Column: e.Column, Text: ""}.String()
	}
	o.Line("    %s%s", o.Paint(screen.Bold, screen.Clean(at)), screen.CleanText(indentRest(e.Message)))
	showExcerpt(o, compiledText(found, e.File), e.Line, e.Column)
}

// indentRest keeps the lines of a message under its first one.
func indentRest(s string) string {
	return strings.ReplaceAll(strings.TrimRight(s, "\n"), "\n", "\n    ")
}
