package zato_test

import (
	"strings"
	"testing"
)

func TestAmbiguousCron(t *testing.T) {
	t.Parallel()
	for cron, x := range map[string]struct {
		want string
		jobs int
	}{
		"0 0 9 ? * 2":   {"Tuesday, in Quartz Monday", 0},
		"0 0 9 ? * MON": {"as the year", 1},
	} {
		r := convert(t, "scheduler:\n- {name: q, service: s, job_type: cron_style, cron_definition: '"+cron+"'}\n", nil)
		if got := about(t, r, "q").told(); !strings.Contains(got, x.want) || len(r.Documents) != x.jobs {
			t.Errorf("%s: got %d jobs and the report %s; want %d and %s", cron, len(r.Documents), got, x.jobs, x.want)
		}
	}
}
