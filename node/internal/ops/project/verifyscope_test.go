package project_test

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

type callsByKey = map[string]promotionapi.CallOutcomes

// scope returns the scope of the newest revision.
func (c *cluster) scope() (*project.Scope, project.Verifications) {
	ctx, history, snap := c.t.Context(), project.History(c.db.History), c.snap()
	v := ok(project.ReadVerifications(ctx, c.db))(c.t)
	s := &project.Scope{
		Revision: ok(history.Revision(ctx, snap.Revision()))(c.t), Started: snap.Revision(), Snapshot: snap,
		Needs: promote.Needs(snap, func(service string) []string { return []string{"cache/" + service} }),
	}
	return ok(s, s.Load(ctx, history, c.journal(), v))(c.t), v
}

func (c *cluster) store(v project.Verifications) (err error) {
	if w := v.Write(c.snap().Revision()); w != nil {
		_, err = c.db.ApplyJournaled(c.t.Context(), odb.ChangeSet{}, *w)
	}
	return err
}

// release applies steps to a source and promotes it. Conflicts retain the local value.
func (c *cluster) release(source *cluster, steps string, keep ...string) {
	source.do(steps)
	in := source.export()
	in.Prune, in.Answers.Keep = true, append(keep, "all")
	r := c.plan(in)
	if len(r.Errors) > 0 {
		c.t.Fatal(r.Errors)
	}
	var applied promotionapi.Attribution
	if len(r.Changes) > 0 {
		applied.Revision = c.snap().Revision() + 1
	}
	r.Origins.Stamp(in.Source, applied, "")
	c.commit(r.Changes, r.Origins)
}

// parseCalls reads words of the form KEY=SUCCEEDED/FAILED. The default kind is service.
func parseCalls(text string) callsByKey {
	all := callsByKey{}
	for word := range strings.FieldsSeq(text) {
		var calls promotionapi.CallOutcomes
		key, counts, _ := strings.Cut(word, "=")
		fmt.Sscanf(counts, "%d/%d", &calls.Succeeded, &calls.Failed)
		if !strings.Contains(key, "/") {
			key = "service/" + key
		}
		all[key] = calls
	}
	return all
}

func TestVerificationSequences(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	broken, fix := "release "+code("bill", "b"), "release "+code("bill", "c") // the first creates revision 2
	const fails, unrelated = "calls_failed bill=0/3", "release service/s {timeout: 7s}"
	const another, other = "release service/s {timeout: 9s}", "local service/s {timeout: 8s}"
	hotfix := "local " + code("bill", "c")
	// A step is a command, or the expected reason and the calls of a verification.
	for name, steps := range map[string][]string{
		"an unrelated release": {broken, fails, "earlier_failure", unrelated, "earlier_failure s=5", "calls_failed s=5 bill=0/1"},
		"another setting":      {broken, fails, "release service/bill {timeout: 7s}", "earlier_failure"},
		"successful calls":     {broken, fails, "passed bill=3", unrelated, "passed s=5"},
		"an abandoned reading": {broken, "poll", fails, "passed bill=3", "earlier_failure"},
		"a revert":             {broken, fails, unrelated, "revert", "local service/s {timeout: 8s}", "passed s=5"},
		"the same code again":  {broken, fails, "revert", unrelated, "earlier_failure s=5"},
		"a hotfix":             {broken, fails, hotfix, "passed bill=3", unrelated, "earlier_failure s=5 bill=3", "accept", another, "passed s=5"},
		"a hotfix copied back": {broken, fails, hotfix, fix + "service/s {timeout: 7s}", "passed s=5 bill=3"},
		"a broken copy back":   {unrelated, "passed s=5", broken, fails, hotfix, fix + "service/s {timeout: 9s}", "calls_failed s=5 bill=0/3", unrelated, "earlier_failure s=5"},
		"no earlier failure":   {hotfix, fix + "service/s {timeout: 7s}", "earlier_unverified s=5", "passed s=5 bill=1", another, "passed s=5"},
		"an empty promotion":   {unrelated, "passed s=5", hotfix, fix, another, "calls_failed s=5 bill=0/3", "accept", unrelated, "passed s=5"},
		"a field copied back":  {"local cache/bill {items: 7}", unrelated + "; cache/bill {items: 7}", "calls_failed s=5 bill=0/3"},
		"the same deletion":    {"local cache/bill -", unrelated + "; cache/bill -", "calls_failed s=5 bill=0/3"},
		"the same rename":      {"local cache/bill b", unrelated + "; cache/bill b", "calls_failed s=5 bill=0/3"},
		"the same creation":    {"local channel/n {path: /n, service: bill}", unrelated + "; channel/n {path: /n, service: bill}", "earlier_unverified s=5"},
		"a reverted pass":      {broken, "passed bill=3", "revert", other, "passed s=5"},
		"a declined creation":  {"decline channel/n {path: /n, service: s}", unrelated, "passed s=5"},
		"a declined package":   {"decline package/extra;" + strings.Replace(code("extra", "d"), "billing", "extra", 1), unrelated, "passed s=5"},
		"a deleted creation":   {"release channel/n {path: /n, service: s}", "local channel/n -", unrelated, "incomplete s=5"},
		"a corrected field":    {"release channel/c {timeout: 1s}", "calls_failed channel/c=0/3", "local channel/c {timeout: 5s}", unrelated, "earlier_failure s=5 channel/c=5"},
		"an early hotfix":      {broken, hotfix, "passed bill=3", unrelated, "incomplete s=5 bill=3"},
		"a late hotfix":        {broken, "passed bill=3", hotfix, unrelated, "passed s=5"},
		"a retained hotfix":    {unrelated, "passed s=5", hotfix, another, "passed s=5", broken, "incomplete s=5 bill=3", "accept", unrelated, "passed s=5"},
		"another local field":  {broken, "passed bill=3", "local service/s {max_in_flight: 2}", unrelated, "passed s=5"},
		"a rollback":           {broken, fails, "rollback 1", "local service/s {timeout: 8s}", "passed s=5", "rollback 2", "earlier_failure s=5"},
		"an undone fix":        {broken, fails, fix, "passed bill=1", "rollback 2", other, "earlier_failure s=5", "passed s=5 bill=3", "passed s=5"},
		"an accepted fix":      {broken, fails, fix, "accept", "rollback 2", other, "earlier_failure s=5", "accept", "passed s=5"},
		"a passed version":     {broken, fails, "passed bill=3", fix, "passed bill=1", "rollback 2", other, "passed s=5"},
		"lucky calls":          {broken, "calls_failed bill=23/14", "calls_failed bill=0/2", "earlier_failure bill=9", "passed bill=10"},
		"an idle package":      {broken + "service/s {timeout: 7s}", "no_calls s=5", another, "earlier_unverified s=5", "passed s=5 bill=1"},
		"a restore":            {broken, fails, "restore", unrelated, "earlier_failure s=5"},
		"a new version":        {broken, fails, fix + "service/s {timeout: 7s}", "no_calls s=5", "passed bill=1"},
		"acceptance":           {broken, fails, "accept", unrelated, "passed s=5"},
		"a renamed channel":    {"release channel/c {timeout: 1s}", "calls_failed channel/c=0/3", "release channel/c d", "earlier_failure s=5"},
		"a failing baseline":   {broken, "calls_failed bill=70/30", "before bill=70/30", fix, "calls_failed bill=70/30"},
		"a recent failure":     {broken, fails, "passed bill=3", "before bill=70/30", fix, "calls_failed bill=70/30"},
		"never verified":       {broken, unrelated, "earlier_unverified s=5", "calls_failed s=5 bill=0/1"},
		"not verified":         {broken, "no_calls", unrelated, "earlier_unverified s=5", "passed s=5 bill=1", "passed s=1"},
		"a silent service":     {unrelated + "; service/bill {timeout: 7s}", "before bill=15", "silent s=5", "before bill=14", "passed s=5"},
		"a deleted channel":    {"release channel/c -", "nothing_to_count", unrelated, "passed s=1"},
		"a deleted dependency": {"release cache/bill -", fails, "release channel/c -", "earlier_failure"},
	} {
		t.Run(name, func(t *testing.T) {
			test, prod := newCluster(t), newCluster(t)
			test.do(code("bill", "a") + "service/s {engine: go}; channel/c {path: /c, service: s}; cache/bill {}")
			prod.merge(test.export())
			before, final := callsByKey{}, true
			for i, step := range steps {
				s, v := prod.scope()
				switch verb, rest, _ := strings.Cut(step, " "); verb {
				case "release":
					prod.release(test, rest)
				case "decline":
					prod.release(test, rest, strings.FieldsFunc(rest, func(r rune) bool { return r == ' ' || r == ';' })[0])
				case "local":
					prod.do(rest)
				case "revert":
					prod.revert(2, promotionapi.MergeAnswers{})
				case "accept":
					v.Accept(s, prod.journal(), s.Started, time.Now())
				case "rollback":
					to := ok(strconv.ParseInt(rest, 10, 64))(t)
					planned, _ := prod.planRollback(prod.at(to))
					prod.commit(odb.Changes(planned), prod.journal().At(to))
				case "restore":
					prod.backUp()()
				case "before":
					before = parseCalls(rest)
				case "poll":
					final = false
				default:
					baseline := ok(s.Baseline(func(_, _ time.Time) (callsByKey, error) { return before, nil }))(t)
					got := s.Verify(project.Readings{Baseline: baseline, Second: parseCalls(rest)})
					if cmp.Or(got.Reason, got.Result) != verb {
						t.Fatalf("step %d: got %+v, want %s", i, got, verb)
					}
					v.Record(s, got, final, time.Now())
				}
				ok(0, prod.store(v))(t)
			}
		})
	}
}

func TestBaselinePrecedesAnUnverifiedVersion(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	prod.release(test, code("bill", "b"))
	first, _ := prod.scope()
	prod.release(test, code("bill", "c"))
	s, v := prod.scope()
	s.Revision.At = s.Revision.At.Add(time.Hour)
	ok(0, s.Load(t.Context(), prod.db.History, prod.journal(), v))(t)
	var end time.Time
	ok(s.Baseline(func(_, to time.Time) (callsByKey, error) { end = to; return nil, nil }))(t)
	if want := first.Revision.At.Truncate(time.Minute); !end.Equal(want) {
		t.Errorf("the baseline ends at %v, want %v", end, want)
	}
}

func TestConcurrentVerifiers(t *testing.T) {
	t.Parallel()
	prod := newCluster(t)
	for revision := range int64(2) {
		s, v := prod.scope()
		v.Accept(s, prod.journal(), revision+1, time.Now())
		ok(0, prod.store(v))(t)
		if err := prod.store(v); odb.KindOf(err) != odb.Conflict {
			t.Errorf("a stale write: got %v, want a conflict", err)
		}
	}
}

func TestRevertHints(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	fail := func(version string) *project.Scope {
		prod.release(test, code("bill", version))
		s, v := prod.scope()
		got := s.Verify(project.Readings{Second: parseCalls("bill=0/3")})
		if item := got.Items[len(got.Items)-1]; item.Revision != s.Started {
			t.Errorf("got %+v, want revision %d", item, s.Started)
		}
		v.Record(s, got, true, time.Now())
		ok(0, prod.store(v))(t)
		return s
	}
	first, second := fail("b"), fail("c")
	prod.revert(second.Started, promotionapi.MergeAnswers{})
	reverted, _ := prod.scope()
	if got := reverted.Reactivated(second, true); len(got) != 1 || !strings.Contains(got[0], fmt.Sprint("revert ", first.Started)) {
		t.Errorf("got the warnings %q, want one for revision %d", got, first.Started)
	}
	fail("c")
}

func TestFirstPromotionCountsWhatItAdopts(t *testing.T) {
	t.Parallel()
	test, prod := newCluster(t), newCluster(t)
	prod.do(code("bill", "a"))
	prod.release(test, code("bill", "a")+"service/s {engine: go}")
	s, v := prod.scope()
	expired := func(context.Context, odb.HistoryQuery) ([]odb.Revision, error) { return nil, nil }
	for _, history := range []project.History{prod.db.History, expired} {
		ok(0, s.Load(t.Context(), history, prod.journal(), v))(t)
		for calls, want := range map[string]string{"s=5": promotionapi.VerificationPassed, "s=5 bill=0/3": promotionapi.VerificationFailed} {
			if got := s.Verify(project.Readings{Second: parseCalls(calls)}); got.Result != want {
				t.Errorf("%s: got %+v, want %s", calls, got, want)
			}
		}
	}
}

func TestPlanReactivatesAFailedField(t *testing.T) {
	t.Parallel()
	prod := newCluster(t)
	prod.do("service/s {engine: go}; channel/c {path: /c, service: s}; channel/c {timeout: 1s}")
	failed, v := prod.scope()
	v.Record(failed, failed.Verify(project.Readings{Second: parseCalls("channel/c=0/3")}), true, time.Now())
	ok(0, prod.store(v))(t)
	prod.do("channel/c {timeout: 5s}")
	before, _ := prod.scope()
	for want := range 2 {
		planned, _ := prod.planRollback(prod.at(failed.Started - 1 + int64(want)))
		after := &project.Scope{Snapshot: project.Preview(prod.snap(), planned), Needs: before.Needs}
		ok(0, after.Load(t.Context(), prod.db.History, project.Journal{}, v))(t)
		if got := after.Reactivated(before, false); len(got) != want {
			t.Errorf("got the warnings %q, want %d", got, want)
		}
	}
}

func TestChangedAgain(t *testing.T) {
	t.Parallel()
	prod := newCluster(t)
	prod.do("service/s {engine: go}; channel/c {path: /c, service: s, enabled: false}; channel/c {timeout: 1s}")
	s, _ := prod.scope()
	for i, step := range []string{"channel/c {enabled: true}", "channel/c {timeout: 2s}", "channel/c -"} {
		prod.do(step)
		s.Snapshot = prod.snap()
		if (s.ChangedAgain() == "") != (i == 0) {
			t.Errorf("%s: got %q", step, s.ChangedAgain())
		}
	}
}
