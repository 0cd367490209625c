package crontab_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"signalbox.internal/node/internal/importer"
	"signalbox.internal/node/internal/importer/crontab"
	"signalbox.internal/odb"
)

var update = flag.Bool("update", false, "write the golden report anew")

func sample(t *testing.T) []crontab.File {
	t.Helper()
	text, err := os.ReadFile("testdata/system")
	if err != nil {
		t.Fatal(err)
	}
	return []crontab.File{{Name: "system", Text: string(text)}}
}

// written is a result for people to review.
func written(t *testing.T, r importer.Result) string {
	t.Helper()
	report, err := json.MarshalIndent(r.Report, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	defs, err := r.Definitions()
	if err != nil {
		t.Fatal(err)
	}
	text, err := odb.FormatDocuments(defs)
	if err != nil {
		t.Fatal(err)
	}
	return string(report) + "\n---\n" + string(text)
}

// The sample is converted as the golden file has it, and no command's arguments get out.
func TestSample(t *testing.T) {
	t.Parallel()
	got := written(t, crontab.Convert(sample(t), crontab.Config{
		Services: map[string]string{"backup.sh": "shop.backup", "odd.py": "shop.odd", "monats-bericht": "shop.report", "mail": "mail.send", "nothing": "x"},
		Zone:     "Europe/Berlin",
	}))
	if strings.Contains(got, "planted") {
		t.Error("what may be a password is in the output")
	}
	const path = "testdata/system.golden"
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("%s is not as it was; look at the difference, then go test -update\n%s", path, got)
	}
}

func TestCommands(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		`0 9 * * 1 mail -s hello%Dear all,%50\% off%`: `{"command":"mail -s hello","input":"Dear all,\n50% off\n"}`,
		`0 9 * * 1   a  "b  c"  `:                     `{"command":"a  \"b  c\""}`,
		`@hourly /opt/x 5\%`:                          `{"command":"/opt/x 5%"}`,
		`0 9 * * 1 root /opt/x`:                       `{"command":"/opt/x"}`,
	} {
		r := crontab.Convert([]crontab.File{{Name: "x", Text: "\r\n" + line + "\r\n"}}, crontab.Config{Service: "s", Commands: true, Zone: "UTC"})
		if len(r.Documents) != 1 || !strings.Contains(string(r.Documents[0].Spec), `"payload":`+want) {
			t.Errorf("%s: %s, want the payload %s", line, r.Documents, want)
		}
	}
}

// A job has the same name wherever its line stands.
func TestNames(t *testing.T) {
	t.Parallel()
	lines := []string{"0 1 * * * /a/run.sh", "0 2 * * * /b/run.sh x", "0 3 * * * /b/run.sh x", "0 4 * * * ./other", "0 5 * * * ???"}
	twice := crontab.Convert([]crontab.File{{Name: "x", Text: "0 1 * * * a\n\n0 1 * * * a"}}, crontab.Config{Service: "s", Zone: "UTC"})
	if got := twice.Report.Objects[1]; got.Reason != "it duplicates x:1" {
		t.Errorf("a line that is there twice: %+v", got)
	}
	names := func(lines ...string) map[string]string {
		out := map[string]string{}
		for _, d := range crontab.Convert([]crontab.File{{Text: strings.Join(lines, "\n")}}, crontab.Config{Service: "s", Zone: "UTC"}).Documents {
			var spec odb.JobSpec
			if err := json.Unmarshal(d.Spec, &spec); err != nil {
				t.Fatal(err)
			}
			out[d.Name] = spec.Cron
		}
		return out
	}
	first := names(lines...)
	if len(first) != len(lines) || first["other"] != "0 4 * * *" || first["command"] != "0 5 * * *" {
		t.Errorf("the jobs are %v", first)
	}
	if second := names(lines[4], lines[2], lines[1], lines[0], lines[3]); fmt.Sprint(second) != fmt.Sprint(first) {
		t.Errorf("in another order the jobs are %v, not %v", second, first)
	}
}

func TestMissingService(t *testing.T) {
	t.Parallel()
	files := []crontab.File{{Name: "x", Text: "0 1 * * * a\n0 2 * * * b"}}
	current := []odb.Definition{{Kind: "service", Name: "here"}, {Kind: "job", Name: "a", Spec: []byte(`{"service":"here","cron":"0 1 * * *","retries":3}`)}}
	r := crontab.Convert(files, crontab.Config{Current: current, Services: map[string]string{"a": "here"}, Service: "gone", Disabled: true, Zone: "UTC"})
	if len(r.Documents) != 1 || string(r.Documents[0].Spec) != `{"cron":"0 1 * * *","retries":3,"service":"here","zone":"UTC"}` {
		t.Errorf("a job that is here becomes %s", r.Documents)
	}
	if got := r.Report.Objects[1]; got.Outcome != importer.Left || got.Reason != "its service gone is not in the cluster" {
		t.Errorf("a line without its service: %+v", got)
	}
}

func FuzzConvert(f *testing.F) {
	text, err := os.ReadFile("testdata/system")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(string(text))
	f.Add("* * * * * [ \"$(date +\\%u)\" = 1 ] && flock f -c 'a | `b`'; lock \"x.sh y\"\n* * * * * if a; then sh -c \"\\$b\"; fi")
	f.Add("@daily\n=\n%\n\\%\n- - - - - -\n\"=1")
	f.Fuzz(func(t *testing.T, text string) {
		r := crontab.Convert([]crontab.File{{Name: "x", Text: text}}, crontab.Config{Services: map[string]string{"x": "s"}, Service: "s", Commands: true, Zone: "UTC"})
		seen := map[string]bool{}
		for _, d := range r.Documents {
			if odb.CheckName(d.Name) != nil || seen[d.Name] {
				t.Errorf("the name %q is not good, or is there twice", d.Name)
			}
			seen[d.Name] = true
		}
		if n := r.Report.Counts; n.Objects != n.Left+n.Changed || n.Changed != len(r.Documents) {
			t.Errorf("the counts are %+v with %d jobs", n, len(r.Documents))
		}
	})
}
