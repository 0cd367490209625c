package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/build/testkit"
)

// event is a line of `go test -json`; see `go doc cmd/test2json`.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

// result is the outcome of a test, a subtest or, without a test name, a whole package.
type result struct {
	pkg, test string
	status    string // pass, fail or skip; empty while it runs
	output    []string
	seconds   float64
	hadError  bool // it violated a bound, and also failed for another reason
	cached    bool // it is from an earlier run
}

func (r *result) name() string {
	return strings.TrimSpace(strings.TrimPrefix(r.pkg, "signalbox.internal/") + " " + r.test)
}

// isSubtest tells subtests from tests. Other suites than Go's may have a slash in a name,
// but have spaces too, which Go replaces.
func (r *result) isSubtest() bool {
	return strings.Contains(r.test, "/") && !strings.Contains(r.test, " ")
}

// contains reports whether sub is a subtest of r, at any depth.
func (r *result) contains(sub *result) bool {
	return sub.pkg == r.pkg && strings.HasPrefix(sub.test, r.test+"/")
}

func (r *result) failed() bool { return r.status == "fail" || r.status == "" }

var logPrefix = regexp.MustCompile(`^\s*(\S+\.go:\d+: )?`)

func (r *result) logged(text string) bool {
	return slices.ContainsFunc(r.output, func(line string) bool { return strings.Contains(line, text) })
}

// skipReason returns the message of the skip, which is the last line that the test logged.
func (r *result) skipReason() string {
	for _, line := range slices.Backward(r.output) {
		if _, reason, ok := strings.Cut(line, testkit.MissingMarker); ok {
			return strings.TrimSpace(reason)
		}
	}
	for _, line := range slices.Backward(r.output) {
		if line = strings.TrimSpace(logPrefix.ReplaceAllString(line, "")); line != "" && !strings.HasPrefix(line, "--- SKIP") {
			return line
		}
	}
	return "no reason given"
}

// results are the outcomes of one command, in the order of their first event.
type results []*result

// readEvents reads events to the end. It copies other text to out, and prints a line there
// as each package finishes or a test fails.
func readEvents(in io.Reader, out io.Writer) results {
	var all results
	index := map[[2]string]*result{}
	for lines := bufio.NewReader(in); ; {
		line, err := lines.ReadBytes('\n')
		var e event
		switch {
		case json.Unmarshal(line, &e) != nil || e.Action == "":
			fmt.Fprintf(out, "%s", line)
		case e.Package == "": // compiler output
			fmt.Fprint(out, e.Output)
		default:
			key := [2]string{e.Package, e.Test}
			if index[key] == nil {
				index[key] = &result{pkg: e.Package, test: e.Test}
				all = append(all, index[key])
			}
			if e.Test == "" && cachedVerdict.MatchString(e.Output) {
				all.markCached(e.Package)
			}
			index[key].apply(e, out)
		}
		if err != nil {
			return all
		}
	}
}

// cachedVerdict matches the line with which the go command ends a package's cached output.
var cachedVerdict = regexp.MustCompile(`^ok\s+\S+\s+\(cached\)`)

func (all results) markCached(pkg string) {
	for _, r := range all {
		r.cached = r.cached || r.pkg == pkg
	}
}

func (r *result) apply(e event, out io.Writer) {
	switch e.Action {
	case "output":
		if !strings.HasPrefix(e.Output, "=== ") {
			r.output = append(r.output, e.Output)
		}
	case "pass", "fail", "skip":
		r.status, r.seconds = e.Action, e.Elapsed
		switch {
		case e.Action == "fail" && !r.isSubtest():
			fmt.Fprintf(out, "fail  %s (%.1fs)\n", r.name(), e.Elapsed)
		case e.Action == "pass" && r.test == "" && r.cached:
			fmt.Fprintf(out, "ok    %s (cached)\n", r.name())
		case e.Action == "pass" && r.test == "":
			fmt.Fprintf(out, "ok    %s (%.1fs)\n", r.name(), e.Elapsed)
		}
	}
}

// failureOutput returns the output of a failed test and of its failed subtests.
func (all results) failureOutput(of *result) string {
	var text strings.Builder
	for _, r := range all {
		if r == of || r.failed() && of.contains(r) {
			text.WriteString(strings.Join(r.output, ""))
		}
	}
	return text.String()
}

// aborted reports whether a package failed for another reason than its tests' assertions:
// a build error, a crash, a timeout or a check in TestMain. A test binary that runs to its
// end prints FAIL on a line of its own.
func (all results) aborted(pkg *result) bool {
	if !pkg.failed() {
		return false
	}
	testFailed := slices.ContainsFunc(all, func(r *result) bool { return r.pkg == pkg.pkg && r.test != "" && r.status == "fail" })
	return !testFailed || !slices.Contains(pkg.output, "FAIL\n")
}
