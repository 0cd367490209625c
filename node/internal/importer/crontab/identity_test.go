package crontab_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/importer"
	"signalbox.internal/node/internal/importer/crontab"
	"signalbox.internal/odb"
)

// cluster holds the specs of jobs by name.
type cluster map[string]string

// load imports a file with the service s for every line, applies it and returns the report.
func (c cluster) load(file, text string, cfg crontab.Config) string {
	cfg.Service, cfg.Zone, cfg.Current = "s", "UTC", []odb.Definition{{Kind: "service", Name: "s"}}
	for _, name := range slices.Sorted(maps.Keys(c)) {
		cfg.Current = append(cfg.Current, odb.Definition{Kind: "job", Name: name, Spec: []byte(c[name])})
	}
	r := crontab.Convert([]crontab.File{{Name: file, Text: text}}, cfg)
	for _, d := range r.Documents {
		c[d.Name] = string(d.Spec)
	}
	return fmt.Sprint(r.Report.Objects)
}

// hours returns the sorted hours at which the jobs run.
func (c cluster) hours(t *testing.T) string {
	t.Helper()
	var hours []string
	for _, raw := range c {
		var spec odb.JobSpec
		if err := json.Unmarshal([]byte(raw), &spec); err != nil {
			t.Fatal(err)
		}
		hours = append(hours, strings.Fields(spec.Cron)[1])
	}
	slices.Sort(hours)
	return strings.Join(hours, " ")
}

func TestRepeatedImports(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	const customers, orders, unsure = " * * * /opt/export.sh customers\n", " * * * /opt/export.sh orders\n", "may be an earlier import"
	c := cluster{}
	for i, step := range []struct {
		file, text  string
		add         bool
		hours, note string
	}{
		{"one", "0 2" + customers + "0 3" + orders, false, "2 3", ""},
		{"one", "0 3" + orders, false, "2 3", ""},
		{"two", "30 4 * * * /srv/other/export.sh stock", false, "2 3 4", ""},
		{"./one", "0 5" + orders, false, "2 4 5", "changes from 0 3 * * * in UTC to 0 5 * * * in UTC"},
		{"copy", "0\t5  * * *  /opt/export.sh   orders\r\n", false, "2 4 5", ""},
		{"other-host", "0 6" + orders, false, "2 4 5", unsure},
		{"other-host", "0 6" + orders, true, "2 4 5 6", ""},
		{"other-host", "0 6" + orders, true, "2 4 5 6", ""},
		{"one", "0 2 * * * /opt/export.sh customers --all", false, "2 4 5 6", unsure},
		{crontab.Stdin, "0 7 * * * report", false, "2 4 5 6 7", ""},
		{crontab.Stdin, "0 8 * * * report", false, "2 4 5 6 7", unsure},
		{"zones", "0 9 * * * open\nCRON_TZ=Asia/Tokyo\n0 9 * * * open", false, "2 4 5 6 7 9 9", ""},
	} {
		report := c.load(step.file, step.text, crontab.Config{Add: step.add})
		if got := c.hours(t); got != step.hours || !strings.Contains(report, step.note) || step.note != unsure && strings.Contains(report, " left ") {
			t.Fatalf("step %d: jobs run at %s, want %s and %q in %s", i, got, step.hours, step.note, report)
		}
	}
}

// Jobs of earlier releases have no origin in their description.
func TestJobsOfEarlierReleases(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	job := func(hour int) string { return fmt.Sprintf(`{"cron":"0 %d * * *","service":"s","zone":"UTC"}`, hour) }
	released := cluster{
		"backup": job(1), "export-" + importer.Digest("export.sh a"): job(2), "sync-" + importer.Digest("0 3 * * *  sync"): job(3),
		"flock": job(4), "payroll": job(5),
	}
	const unsure = "may be an earlier import"
	for text, want := range map[string]string{
		"0 1 * * * backup.sh": "changed job backup", "0 2 * * * export.sh a": "changed job export-", "0 3 * * * sync": "changed job sync-",
		"0 4 * * * flock /run/l tidy.sh": "changed job flock", "0 5 * * * [ -f x ] && payroll": "the job payroll from an earlier import",
		"0 9 * * * /other/backup.sh": unsure, "0 9 * * * export.sh a": unsure, "0 2 * * * export.sh a -v": unsure, "CRON_TZ=Asia/Tokyo\n0 1 * * * backup.sh": unsure,
	} {
		c := maps.Clone(released)
		if report := c.load("tab", text, crontab.Config{}); !maps.Equal(c, released) || !strings.Contains(report, want) {
			t.Errorf("%q: the jobs become %v; want %q in %s", text, c, want, report)
		}
	}
	c := maps.Clone(released)
	if c.load("tab", "0 9 * * * backup.sh --full\n0 1 * * * backup.sh", crontab.Config{}); c.hours(t) != "1 2 3 4 5 9" || c["backup"] != job(1) {
		t.Errorf("with a second line the jobs are %v", c)
	}
}

// However lines are spread over imports, each gets one job, and no job changes afterwards.
func TestOneJobPerLine(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	random := testkit.Rand(t)
	commands := []string{"a.sh", "/x/a.sh", "a.sh 1", "flock f a.sh", "b"}
	for range 30 {
		c, seen := cluster{}, map[string]bool{}
		for range 6 {
			var text string
			for range 1 + random.IntN(4) {
				line := fmt.Sprintf("0 %d * * * %s\n", random.IntN(3), commands[random.IntN(len(commands))])
				text, seen[line] = text+line, true
			}
			before := maps.Clone(c)
			c.load(fmt.Sprint("file", random.IntN(2)), text, crontab.Config{Add: true})
			maps.DeleteFunc(before, func(name, spec string) bool { return c[name] == spec })
			if len(c) != len(seen) || len(before) > 0 {
				t.Fatalf("%d lines have %d jobs, and %v changed by\n%s", len(seen), len(c), before, text)
			}
		}
	}
}
