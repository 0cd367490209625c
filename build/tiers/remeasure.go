package main

import (
	"context"
	"fmt"
	"slices"
)

// remeasurements is how many more runs must meet a violated bound, so that the median of all runs meets it.
const remeasurements = 2

// failViolations fails each test that logged a violated bound, itself or in a subtest.
func (all results) failViolations() {
	var logged report
	for _, one := range all {
		logged.collect(one)
	}
	for _, one := range all {
		if one.test != "" && logged.violatedBound(one.name()) {
			one.hadError, one.status = one.failed(), "fail"
		}
	}
}

// remeasure repeats a benchmark that violated a bound. If every repetition passes, the last one
// replaces its rows in the table and the benchmark is listed as noisy. Otherwise it fails.
func (r *runner) remeasure(ctx context.Context, s suite, all results, test *result) {
	first := all.failureOutput(test)
	if veto := all.rerunVeto(test); veto != "" {
		r.report.fail(test.name(), "not repeated: "+veto, first)
		return
	}
	var again results
	for range remeasurements {
		var passed bool
		if again, passed = r.repeat(ctx, s, test, first); !passed {
			return
		}
		r.printLogs(again)
	}
	r.report.rows = slices.DeleteFunc(r.report.rows, func(one row) bool { return one.belongsTo(test.name()) })
	for _, one := range again {
		r.report.collect(one)
	}
	r.report.noisy = append(r.report.noisy, entry{
		name: test.name(), note: fmt.Sprintf("violated a bound in 1 of %d runs", remeasurements+1), output: first,
	})
}
