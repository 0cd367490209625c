package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"signalbox.internal/build/testkit"
)

// maxReruns is how many tests of a suite may fail before the cause is taken to be the code.
const maxReruns = 10

// runner runs suites and reports their results.
type runner struct {
	out      io.Writer // written by all running suites at once
	env      []string
	rerun    bool        // a failed test that allows it runs once more, alone
	require  bool        // a suite that cannot run here is a failure
	verbose  bool        // the output of all tests is printed after each suite
	parallel int         // how many suites run at a time however busy the machine is; 0 means 1
	most     int         // how many run at a time if spare allows it
	cache    *suiteCache // nil if results are neither reused nor stored
	report   report
	// spare reports whether the machine has CPU time for another suite. It blocks while it measures.
	spare func(context.Context) bool
}

// outcome is how a suite's command ended.
type outcome struct {
	results results
	err     error
	cached  bool
}

// run runs the suites, prints the report and returns whether the tier passed.
func (r *runner) run(ctx context.Context, tier string, suites []suite) bool {
	began := time.Now()
	outcomes := r.runAll(ctx, suites)
	for i, s := range suites { // reruns have the machine to themselves
		switch {
		case s.missing != "" && r.require:
			r.report.fail(s.name, s.missing, "")
		case s.missing != "":
			r.report.skip(s.name, s.missing)
		case outcomes[i] == nil:
			r.report.fail(s.name, "interrupted", "")
		default:
			r.evaluate(ctx, s, *outcomes[i])
		}
	}
	r.report.print(r.out, tier, time.Since(began))
	if tier == string(testkit.Bench) {
		r.report.printTable(r.out)
	}
	return len(r.report.failed) == 0
}

// runAll runs the suites, and returns the outcome of each, or nil if it did not start.
func (r *runner) runAll(ctx context.Context, suites []suite) []*outcome {
	outcomes, keys := r.reuse(suites)
	var jobs []*job
	for i, s := range suites {
		if s.missing != "" || outcomes[i] != nil {
			continue
		}
		jobs = append(jobs, &job{suite: s, run: func() {
			if ctx.Err() == nil {
				outcomes[i] = r.runOne(ctx, s, keys[i])
			}
		}})
	}
	r.schedule(ctx, jobs)
	return outcomes
}

// reuse returns the stored outcome of each suite whose inputs are unchanged, and the keys of all suites.
func (r *runner) reuse(suites []suite) (outcomes []*outcome, keys []string) {
	outcomes = make([]*outcome, len(suites))
	if r.cache == nil {
		return outcomes, make([]string, len(suites))
	}
	keys, err := r.cache.keys(suites...)
	if err != nil {
		fmt.Fprintf(r.out, "==> no results are reused: %v\n", err)
		return outcomes, make([]string, len(suites))
	}
	for i, s := range suites {
		if all, found := r.cache.load(s, keys[i]); found && s.missing == "" {
			fmt.Fprintf(r.out, "ok    %s (cached)\n", s.name)
			outcomes[i] = &outcome{results: all, cached: true}
		}
	}
	return outcomes, keys
}

// runOne runs a suite. If it has a key, its outcome is stored at once, so that an interrupted tier can resume.
func (r *runner) runOne(ctx context.Context, s suite, key string) *outcome {
	fmt.Fprintf(r.out, "==> %s\n", s.name)
	all, err := r.execute(ctx, s, s.command)
	o := outcome{results: all, err: err}
	r.printLogs(all)
	if key != "" {
		if err := r.cache.store(s, key, o); err != nil {
			fmt.Fprintf(r.out, "==> cannot store the result of %s: %v\n", s.name, err)
		}
	}
	return &o
}

// printLogs shows a long tier's measurements and failures without waiting for its report.
func (r *runner) printLogs(all results) {
	for _, one := range all {
		if r.verbose && one.test != "" && one.status != "skip" && len(one.output) > 1 { // more than the verdict
			fmt.Fprint(r.out, strings.Join(one.output, ""))
		}
	}
}

// evaluate adds a suite's results to the report, and reruns failed tests where that is allowed.
func (r *runner) evaluate(ctx context.Context, s suite, o outcome) {
	all, err := o.results, o.err
	r.report.results = append(r.report.results, all...)
	var failed results
	explained := false
	for _, one := range all {
		r.report.collect(one)
		switch {
		case one.test == "":
			if all.aborted(one) {
				r.report.fail(one.name(), "build error, crash, timeout or failed TestMain; some tests may not have run", all.failureOutput(one))
				explained = true
			}
		case one.status == "skip" && one.logged(testkit.OtherTierMarker):
			r.report.elsewhere++
		case one.status == "skip":
			r.report.skip(one.name(), one.skipReason())
		case one.isSubtest():
		case one.failed():
			failed, explained = append(failed, one), true
		default:
			r.report.pass(one.cached)
		}
	}
	for _, test := range all.notRun(s.expected) {
		r.report.fail(s.name+" "+test, "it did not run; if it was renamed or removed, correct build/tiers/smoke.go", "")
	}
	for _, one := range failed {
		if s.alone != nil && r.report.violatedBound(one.name()) {
			r.remeasure(ctx, s, all, one)
		} else {
			r.settle(ctx, s, all, one, len(failed))
		}
	}
	switch {
	case err != nil && !explained:
		r.report.fail(s.name, err.Error(), "")
	case s.plain:
		r.report.pass(o.cached)
	case len(all) == 0:
		r.report.fail(s.name, "it reported no tests", "")
	}
}

// settle records a failed test as failed, or as flaky if it may be rerun and then passes.
func (r *runner) settle(ctx context.Context, s suite, all results, test *result, failures int) {
	first := all.failureOutput(test)
	if !r.rerun || s.alone == nil {
		r.report.fail(test.name(), "", first)
		return
	}
	veto := all.rerunVeto(test)
	if veto == "" && !s.browser && !all.allowsRerun(test) {
		veto = "it uses no external server, browser or second node process"
	}
	if veto == "" && failures > maxReruns {
		veto = fmt.Sprintf("more than %d tests failed", maxReruns)
	}
	if veto != "" {
		r.report.fail(test.name(), "not rerun: "+veto, first)
		return
	}
	if _, passed := r.repeat(ctx, s, test, first); passed {
		r.report.flaky = append(r.report.flaky, entry{name: test.name(), output: first})
	}
}

// repeat runs a failed test alone. If it fails again, it is reported with the output of both runs.
func (r *runner) repeat(ctx context.Context, s suite, test *result, first string) (again results, passed bool) {
	fmt.Fprintf(r.out, "==> rerun %s\n", test.name())
	again, err := r.execute(ctx, s, s.alone(test.pkg, test.test))
	i := slices.IndexFunc(again, func(one *result) bool { return one.test == test.test })
	if err == nil && i >= 0 && again[i].status == "pass" {
		return again, true
	}
	if i >= 0 {
		first += "Output of the rerun:\n" + again.failureOutput(again[i])
	}
	r.report.fail(test.name(), "the rerun did not pass either", first)
	return again, false
}

// execute runs a command of a suite and returns its results and how it exited.
func (r *runner) execute(ctx context.Context, s suite, command []string) (results, error) {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Env = slices.Concat(os.Environ(), r.env, s.env)
	if s.logsBounds {
		cmd.Env = append(cmd.Env, testkit.LogBoundsVariable+"=1")
	}
	cmd.Stderr = os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // lets it stop its servers
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	started := time.Now()
	all := readEvents(stdout, r.out)
	err = cmd.Wait()
	if s.logsBounds {
		all.failViolations()
	}
	if cmd.ProcessState != nil {
		printTiming(r.out, s.name, time.Since(started), cmd.ProcessState)
	}
	return all, err
}
