package project_test

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/wire/promotionapi"
)

// workScope returns the scope of the newest revision. The service s is a workflow and an integration,
// and reaches bill through the service step.
func (c *cluster) workScope() (*project.Scope, project.Verifications) {
	s, v := c.scope()
	s.Work = project.Work{"workflow/w": {"service/s"}, "integration/i": {"service/s"}}
	s.Needs["service/s"] = append(s.Needs["service/s"], "service/step")
	s.Needs["service/step"] = append(s.Needs["service/step"], "service/bill")
	return ok(s, s.Load(c.t.Context(), c.db.History, c.journal(), v))(c.t), v
}

func outcomes(n [3]int64) promotionapi.CallOutcomes {
	return promotionapi.CallOutcomes{Succeeded: n[0], Failed: n[1], Rejected: n[2]}
}

func TestVerifyWork(t *testing.T) {
	t.Parallel()
	type counts = [3]int64 // succeeded, parked, failed runs or rejected records
	prod := newCluster(t)
	prod.do("service/s {engine: go}")
	scope, _ := prod.workScope()
	for name, c := range map[string]struct {
		key           string
		before, after counts
		runs          project.Runs
		want, detail  string
	}{
		"all parked":             {"workflow/w", counts{80}, counts{0, 22}, project.Runs{Examples: map[string]string{"code_failed": "order-7"}}, "runs_failed", `22 were parked and 0 failed (such as "order-7": code_failed)`},
		"some parked":            {"workflow/w", counts{80}, counts{18, 2}, project.Runs{}, "runs_failed", "2 were parked"},
		"parked before too":      {"workflow/w", counts{0, 22}, counts{0, 22}, project.Runs{}, "runs_failed", ""},
		"as many fail as before": {"workflow/w", counts{30, 0, 70}, counts{5, 0, 15}, project.Runs{}, "passed", ""},
		"more fail":              {"workflow/w", counts{90, 0, 10}, counts{10, 0, 20}, project.Runs{}, "runs_failed", "20 failed"},
		"one usual failure":      {"workflow/w", counts{70, 0, 30}, counts{0, 0, 1}, project.Runs{}, "no_calls", "no successful outcome"},
		"none has ended":         {"workflow/w", counts{80}, counts{}, project.Runs{Running: 9}, "runs_unfinished", "9 runs"},
		"some are running":       {"workflow/w", counts{80}, counts{9}, project.Runs{Running: 9}, "passed", ""},
		"some are retrying":      {"workflow/w", counts{80}, counts{9}, project.Runs{Running: 3, Retrying: 3}, "runs_unfinished", "3 are retrying"},
		"a rare retry":           {"workflow/w", counts{80}, counts{99}, project.Runs{Running: 1, Retrying: 1}, "passed", ""},
		"most are rejected":      {"integration/i", counts{300}, counts{3, 0, 297}, project.Runs{}, "records_rejected", "297 of 300 records"},
		"a new integration":      {"integration/i", counts{}, counts{3, 0, 297}, project.Runs{}, "records_rejected", ""},
		"the usual rejections":   {"integration/i", counts{210, 0, 90}, counts{200, 0, 100}, project.Runs{}, "passed", ""},
	} {
		got := scope.Verify(project.Readings{
			Baseline: callsByKey{c.key: outcomes(c.before)},
			Second:   callsByKey{c.key: outcomes(c.after), "service/s": {Succeeded: 20}},
			Runs:     map[string]project.Runs{c.key: c.runs},
		})
		if cmp.Or(got.Reason, got.Result) != c.want || !strings.Contains(got.Detail, c.detail) {
			t.Errorf("%s: got %+v, want %s with %q", name, got, c.want, c.detail)
		}
	}
}

func TestFailedRunsAreRemembered(t *testing.T) {
	t.Parallel()
	test, prod := newCluster(t), newCluster(t)
	test.do(code("bill", "a") + "service/s {engine: go}; service/step {engine: go}; service/other {engine: go}; cache/bill {}")
	prod.merge(test.export())
	verify := func(want, calls string) {
		t.Helper()
		s, v := prod.workScope()
		got := s.Verify(project.Readings{Second: parseCalls(calls)})
		if cmp.Or(got.Reason, got.Result) != want {
			t.Fatalf("%s: got %+v, want %s", calls, got, want)
		}
		v.Record(s, got, true, time.Now())
		ok(0, prod.store(v))(t)
	}
	verify("passed", "bill=1 s=1")
	prod.release(test, "cache/bill {items: 7}") // only a service that a step invokes uses it
	verify("runs_failed", "bill=9 workflow/w=0/9")
	prod.release(test, "service/other {timeout: 7s}")
	verify("earlier_failure", "bill=9 other=9")
	prod.release(test, "cache/bill {items: 8}")
	verify("earlier_unverified", "bill=9 other=9")
	verify("passed", "bill=9 other=9 workflow/w=1")

	prod.release(test, "cache/bill {items: 9}")
	s, v := prod.workScope()
	s.Revision.At = s.Revision.At.Add(time.Hour)
	ok(0, s.Load(t.Context(), prod.db.History, prod.journal(), v))(t)
	var from time.Time
	ok(s.WorkBaseline("workflow/w", func(start, _ time.Time) (promotionapi.CallOutcomes, error) {
		from = start
		return promotionapi.CallOutcomes{}, nil
	}))(t)
	if from.IsZero() {
		t.Error("the baseline includes the runs of the version that failed")
	}
}
