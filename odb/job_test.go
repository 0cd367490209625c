package odb_test

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/odb"
)

func TestJobSpecs(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ spec, want string }{
		"nightly":       {`{"service":"orders.close","cron":"30 2 * * *","zone":"Europe/Warsaw","missed":"once","overlap":"skip","payload":{"day":"yesterday"}}`, ""},
		"tick":          {`{"service":"health.check","interval":"10s","missed":"all"}`, ""},
		"once":          {`{"service":"s","at":"2027-01-01 06:00"}`, ""},
		"no time":       {`{"service":"s"}`, "/cron: is required unless interval or at is set"},
		"two times":     {`{"service":"s","cron":"@daily","interval":"1h"}`, "/interval: cannot be combined with"},
		"never":         {`{"service":"s","cron":"0 0 30 2 *"}`, "/cron: never matches"},
		"no such zone":  {`{"service":"s","interval":"1h","zone":"Mars"}`, "/zone: \"Mars\" is not an IANA time zone"},
		"a calendar":    {`{"service":"s","interval":"1h","except":["bank"]}`, ""},
		"no service":    {`{"interval":"1h"}`, "/service"},
		"nothing to do": {`{"service":"s","interval":"1h","missed":"skip","max_missed":5}`, "/max_missed: max_missed applies only when missed is all"},
	} {
		got := strings.Join(faults(t, "job", tc.spec), "\n")
		if !strings.HasPrefix(got, tc.want) || (got == "") != (tc.want == "") {
			t.Errorf("%s: %q, want %q", name, got, tc.want)
		}
	}
}

func TestCalendarSpecs(t *testing.T) {
	t.Parallel()
	for spec, want := range map[string]string{
		`{"days":["2027-04-05","2027-12-24/2028-01-02","12-25","sun"]}`: "",
		`{"days":["2027-04-31","sun"]}`:                                 `/days: has invalid entries: "2027-04-31"; use values such as`,
	} {
		got := strings.Join(faults(t, "calendar", spec), "\n")
		if !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: %q, want %q", spec, got, want)
		}
	}
}

func TestJobRule(t *testing.T) {
	t.Parallel()
	all, err := odb.NewSnapshot(1, []odb.Definition{
		{ID: "c", Kind: "calendar", Name: "bank", Spec: []byte(`{"days":["12-25","sun"]}`)},
		{ID: "d", Kind: "calendar", Name: "firm", Spec: []byte(`{"days":["2027-04-05"]}`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	job := odb.JobSpec{Cron: "@hourly", Zone: "UTC", Except: []string{"firm", "bank"}, Jitter: odb.Duration(time.Minute)}
	shifts := map[time.Duration]bool{}
	for range 100 {
		id := odb.NewID()
		r := job.Rule(id, all)
		if strings.Join(r.Except, " ") != "2027-04-05 12-25 sun" || r.Cron != "@hourly" || r.Zone != "UTC" {
			t.Fatalf("the rule is %+v", r)
		}
		if r.Shift != job.Rule(id, all).Shift || r.Shift < 0 || r.Shift > time.Minute {
			t.Fatalf("the job %s comes later by %s, then by %s", id, r.Shift, job.Rule(id, all).Shift)
		}
		shifts[r.Shift] = true
	}
	if len(shifts) < 90 {
		t.Errorf("100 jobs have only %d different shifts", len(shifts))
	}
	job.Jitter = 0
	if r := job.Rule("x", all); r.Shift != 0 {
		t.Errorf("without jitter the job comes later by %s", r.Shift)
	}
}
