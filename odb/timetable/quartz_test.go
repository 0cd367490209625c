package timetable

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

func TestAmbiguousWeekdays(t *testing.T) {
	t.Parallel()
	for expression, want := range map[string]string{
		"0 0 10 ? * 2-6": `in cron it means Tuesday, Wednesday, Thursday, Friday and Saturday, in Quartz Monday, Tuesday, Wednesday, Thursday and Friday; ` +
			`use day names: "0 0 10 ? * TUE-SAT" matches cron, "0 0 10 ? * MON-FRI" matches Quartz`,
		"0 0 9 ? * 6#3":   "means the third Saturday, in Quartz the third Friday",
		"0 0 9 ? * 6l":    "means the last Saturday, in Quartz the last Friday",
		"0 0 9 ? * 1,7":   "means Monday and Sunday, in Quartz Saturday and Sunday",
		"0 9 ? * mon,4":   "means Monday and Thursday, in Quartz Monday and Wednesday",
		"0 0 9 ? * FRI#3": "", "0 0 9 ? * MON-FRI": "", "0 0 9 ? * */2": "", "0 0 9 ? * 1-7": "", "0 0 9 1 * ?": "",
		"0 0 9 ? * 0-4": "", "0 0 9 * * 2-6": "", "0 9 * * 5#3": "", "? 8": "", "@daily": "", "": "",
	} {
		if _, got := AmbiguousWeekdays(expression); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%q: the reason is %q, want %q", expression, got, want)
		}
	}
}

// The expression with day names has the same schedule, and is not ambiguous.
func TestDayNamesRetainTheSchedule(t *testing.T) {
	t.Parallel()
	random, rewritten := testkit.Rand(t), 0
	forms := []string{"%[1]d", "%d-%d", "%d,%d", "%d/%d", "%d-%d/2", "%[1]dL", "%d#%d"}
	for range 500 {
		expression := "0 0 9 ? * " + fmt.Sprintf(forms[random.IntN(len(forms))], random.IntN(8), random.IntN(8))
		withNames, _ := AmbiguousWeekdays(expression)
		if withNames == "" {
			continue
		}
		rewritten++
		stored, _ := parseCron(expression)
		named, err := parseCron(withNames)
		if _, reason := AmbiguousWeekdays(withNames); err != nil || *named != *stored || reason != "" {
			t.Fatalf("%q became %q: %v %s", expression, withNames, err, reason)
		}
	}
	if rewritten == 0 {
		t.Error("no expression was ambiguous")
	}
}
