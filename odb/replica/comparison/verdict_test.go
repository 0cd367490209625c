package comparison_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/odb/replica/comparison"
)

// resultOf reads the results of the members a, b, c and so on. Each word has one character per table (x, y),
// and "-" is a missing member.
func resultOf(text string) comparison.Result {
	r := comparison.Result{Checksums: map[string]comparison.Checksums{}}
	for i, word := range strings.Fields(text) {
		id := string(rune('a' + i))
		if word == "-" {
			r.Missing = append(r.Missing, id)
			continue
		}
		r.Checksums[id] = comparison.Checksums{}
		for j, sum := range word {
			r.Checksums[id][string(rune('x'+j))] = string(sum)
		}
	}
	return r
}

// summary lists the differences, with "!" before an outvoted member.
func summary(v comparison.Verdict) string {
	var all []string
	for _, d := range v.Differences {
		text := fmt.Sprintf("%s:%s", d.Member, strings.Join(d.Tables, ""))
		if d.Outvoted {
			text = "!" + text
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

func TestVerdict(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ results, want string }{
		"equal":                              {"11 11 11", ""},
		"one differs":                        {"11 12 11", "!b:y"},
		"two of five differ":                 {"11 21 11 22 11", "!b:x !d:xy"},
		"two members":                        {"11 12", "a:y b:y"},
		"two against two":                    {"1 1 2 2", "a:x b:x c:x d:x"},
		"each table has another majority":    {"21 12 11", "a:xy b:xy c:xy"},
		"a missing member counts":            {"1 2 -", "a:x b:x"},
		"most responses are no majority":     {"1 1 2 - -", "a:x b:x c:x"},
		"a release lacks a table":            {"11 1 11", ""},
		"a new table waits for every member": {"1 11 12", ""},
		"repaired":                           {"1 2 1, 3 3 3", ""},
		"repaired while another is missing":  {"1 2 1, 3 3 -", ""},
		"outvoted, then missing":             {"1 2 1, 3 - 3", "!b:x"},
		"outvoted, then no majority":         {"1 2 1, 3 4 -", "!b:x"},
		"outvoted, then alone":               {"1 2 1, - 4 -", "!b:x"},
		"the majority falls apart":           {"1 2 1, 3 4 5", "a:x b:x c:x"},
		"an earlier majority outvotes none":  {"1 1 1, 1 2 -", "a:x b:x"},
		"a difference outlasts an absence":   {"1 2, 1 -", "a:x b:x"},
		"a difference has disappeared":       {"1 2, 1 1", ""},
		"the returning member decides":       {"1 2 -, 1 2 2", "!a:x"},
		"a missing member is not outvoted":   {"1 2 -, - 2 2", "a:x"},
		"the outvoted member is removed":     {"1 1 2, 1 1", ""},
	} {
		var v comparison.Verdict
		for text := range strings.SplitSeq(c.results, ",") {
			v = v.Next(resultOf(text))
		}
		if got := summary(v); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestVerdictFollowsTheMembers(t *testing.T) {
	t.Parallel()
	outvoted, undecided := comparison.Verdict{}.Next(resultOf("1 2 1")), comparison.Verdict{}.Next(resultOf("1 2"))
	for _, c := range []struct {
		verdict       comparison.Verdict
		members, want string
	}{
		{outvoted, "a b", "!b:x"},
		{outvoted, "a c", ""},
		{outvoted, "b", ""},
		{outvoted, "b d e", ""},
		{undecided, "a b c", "a:x b:x"},
		{undecided, "a", ""},
	} {
		if got := summary(c.verdict.Among(strings.Fields(c.members))); got != c.want {
			t.Errorf("%q among %s: got %q, want %q", summary(c.verdict), c.members, got, c.want)
		}
	}
}
