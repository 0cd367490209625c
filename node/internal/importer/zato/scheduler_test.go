package zato_test

import (
	"strings"
	"testing"
)

func TestAmbiguousCronIsNoted(t *testing.T) {
	t.Parallel()
	r := convert(t, "scheduler:\n- {name: q, service: s, job_type: cron_style, cron_definition: '0 0 9 ? * 2'}\n", nil)
	if got := about(t, r, "q").told(); !strings.Contains(got, "Tuesday, in Quartz Monday") || !strings.Contains(got, "as the year") {
		t.Errorf("the report says %s", got)
	}
}
