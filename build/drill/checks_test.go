//go:build linux

package drill_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

func second(n int64) time.Time { return time.Unix(n, 0) }

func sample(id, begin, end int64, o outcome, value int64) operation {
	return operation{id: id, begin: second(begin), end: second(end), outcome: o, value: value}
}

func wantFindings(t *testing.T, f findings, want ...string) {
	t.Helper()
	if got := slices.Sorted(maps.Keys(f)); !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", f, want)
	}
}

func TestCheckIncreasing(t *testing.T) {
	for name, tc := range map[string]struct {
		second operation
		want   []string
	}{
		"later and larger":       {sample(2, 3, 4, confirmed, 6), nil},
		"concurrent and smaller": {sample(2, 1, 4, confirmed, 4), nil},
		"unknown":                {sample(2, 3, 4, unknown, 5), nil},
		"later and smaller":      {sample(2, 3, 4, confirmed, 4), []string{"value decreased"}},
		"concurrent and equal":   {sample(2, 1, 4, confirmed, 5), []string{"value returned twice"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := findings{}
			f.checkIncreasing("value", []operation{sample(1, 1, 2, confirmed, 5), tc.second})
			wantFindings(t, f, tc.want...)
		})
	}
}

func TestCheckEffects(t *testing.T) {
	mayLose := windows{{second(10), second(20)}}
	for name, tc := range map[string]struct {
		op      operation
		effects int
		want    []string
	}{
		"confirmed and applied":   {sample(1, 1, 2, confirmed, 0), 1, nil},
		"unknown and applied":     {sample(1, 1, 2, unknown, 0), 1, nil},
		"lost in the window":      {sample(1, 9, 11, confirmed, 0), 0, nil},
		"lost before the window":  {sample(1, 8, 9, confirmed, 0), 0, []string{"confirmed write lost"}},
		"lost after the window":   {sample(1, 21, 22, confirmed, 0), 0, []string{"confirmed write lost"}},
		"repeated in the window":  {sample(1, 11, 12, confirmed, 0), 2, []string{"write applied more than once"}},
		"failed but then applied": {sample(1, 11, 12, failed, 0), 1, []string{"failed write applied"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := findings{}
			f.checkEffects("write", mayLose.excuse([]operation{tc.op}), map[int64]int{1: tc.effects})
			wantFindings(t, f, tc.want...)
		})
	}
}

func TestCheckOrder(t *testing.T) {
	for actions, want := range map[string][]string{
		"reserve charge invoice pack ship":                         nil,
		"reserve charge pack invoice unpack credit refund release": nil,
		"reserve charge charge pack invoice ship":                  {"order not completed once", "step booked twice"},
		"reserve pack invoice ship":                                {"order not completed once"},
		"reserve charge refund":                                    {"order not fully undone"},
		"reserve charge release refund":                            {"undo out of order"},
		"reserve refund release":                                   {"undo without its step"},
	} {
		t.Run(actions, func(t *testing.T) {
			var all []booking
			undoes := map[string]string{}
			for action, undo := range undoOf {
				undoes[undo] = action
			}
			for action := range strings.FieldsSeq(actions) {
				all = append(all, booking{Action: action, Key: action, Undoes: undoes[action]})
			}
			f := findings{}
			f.checkOrder(strings.HasSuffix(actions, "ship"), all)
			wantFindings(t, f, want...)
		})
	}
}
