package timetable

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

func TestCronWarning(t *testing.T) {
	t.Parallel()
	for expression, want := range map[string]string{
		"0 0 10 ? * 2-6": `here it means Tuesday, Wednesday, Thursday, Friday and Saturday, in Quartz Monday, Tuesday, Wednesday, Thursday and Friday; ` +
			`use day names: "0 0 10 ? * TUE-SAT" keeps the schedule, "0 0 10 ? * MON-FRI" matches Quartz`,
		"0 0 9 ? * 6#3":   "means the third Saturday, in Quartz the third Friday",
		"0 0 9 ? * 6l":    "means the last Saturday, in Quartz the last Friday",
		"0 0 9 ? * 1,7":   "means Monday and Sunday, in Quartz Saturday and Sunday",
		"0 9 ? * mon,4":   "means Monday and Thursday, in Quartz Monday and Wednesday",
		"0 0 9 ? * FRI#3": "", "0 0 9 ? * MON-FRI": "", "0 0 9 ? * */2": "", "0 0 9 ? * 1-7": "", "0 0 9 1 * ?": "",
		"0 0 9 ? * 0-4": "", "0 0 9 * * 2-6": "", "0 9 * * 5#3": "", "? 8": "", "@daily": "", "": "",
	} {
		if got := CronWarning(expression); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%q: the warning is %q, want %q", expression, got, want)
		}
	}
}

// The first suggestion of a warning keeps the schedule, and neither is ambiguous.
func TestCronWarningSuggestions(t *testing.T) {
	t.Parallel()
	random, quoted := testkit.Rand(t), regexp.MustCompile(`"(0 0 9[^"]+)"`)
	forms := []string{"%[1]d", "%d-%d", "%d,%d", "%d/%d", "%d-%d/2", "%[1]dL", "%d#%d"}
	for range 500 {
		expression := "0 0 9 ? * " + fmt.Sprintf(forms[random.IntN(len(forms))], random.IntN(8), random.IntN(8))
		stored, _ := parseCron(expression)
		for i, m := range quoted.FindAllStringSubmatch(CronWarning(expression), -1) {
			suggested, err := parseCron(m[1])
			if err != nil || (*suggested == *stored) != (i == 0) || CronWarning(m[1]) != "" {
				t.Fatalf("%q: suggestion %d is %q: %v", expression, i, m[1], err)
			}
		}
	}
}
