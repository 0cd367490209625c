package project_test

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/wire/promotionapi"
)

const keptFiles = " {transport: file, connection: vault, service: s, file: {after: keep}};"

func wantRisk(t *testing.T, r merge.Result, code, part string) {
	t.Helper()
	if !slices.ContainsFunc(r.Risks, func(n promotionapi.MergeNotice) bool { return n.Code == code && strings.Contains(n.Message, part) }) {
		t.Errorf("got the risks %v, want %s with %s", r.Risks, code, part)
	}
}

func TestCopyBackAfterARename(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	test, prod := promoted(t)
	prod.do("channel/charge {description: hotfix}")
	test.do("channel/charge bill; channel/bill pay")
	in := taking(prod.export("channel/charge"), "channel/charge")
	in.Untracked, in.Answers.Keep = true, []string{"all"}
	if r := test.plan(in); len(r.Errors) != 1 || !strings.Contains(r.Errors[0].Message, "channel/pay") {
		t.Errorf("without the history: got %v, want an error that names channel/pay", r.Errors)
	}
	in.Renamed = ok(project.History(test.db.History).Renamed(t.Context(), test.snap().Revision()))(t)
	test.apply(test.plan(in).Changes...)
	test.want("channel/pay", "hotfix")
	test.want("channel/charge", "")
	wantSummary(t, prod.merge(test.export()), "copy channel/pay/name source_changed")
}

func TestReplacedChannelWithAPosition(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	test, prod := promoted(t)
	pruning := func(ids ...string) merge.Result {
		in := taking(test.export(), ids...)
		in.Prune = true
		return prod.merge(in)
	}
	test.do("channel/f2" + keptFiles)
	pruning()
	prod.revert(prod.snap().Revision(), promotionapi.MergeAnswers{})
	wantRisk(t, pruning(), "reads_from_start", "channel/f2")
	test.do("channel/f2 -; channel/f3" + keptFiles)
	for range 2 {
		wantSummary(t, pruning(), "copy channel/f3/name source_changed")
		wantSummary(t, pruning(), "")
		wantSummary(t, prod.revert(prod.snap().Revision(), promotionapi.MergeAnswers{}), "copy channel/f2/name source_changed")
	}
	test.do("channel/f3 {service: bill}")
	wantSummary(t, pruning("all"), "copy channel/f2 source_changed; conflict channel/f3 duplicate")
	wantRisk(t, pruning("channel/f3"), "reads_from_start", "channel/f2")
	prod.want("channel/f3", "bill")
}

func TestSourceHasBothDuplicates(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	test.do("channel/charge pay; channel/again {transport: topic, topic: {name: orders}, service: s}")
	wantRisk(t, prod.merge(test.export()), "possible_duplicate", "channel/pay")
	if risks := prod.plan(test.export()).Risks; len(risks) > 0 {
		t.Errorf("the next plan repeats %v", risks)
	}
}
