package reference

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

const codesFile = "node/tests/reference/text/error-codes.yaml"

// codeSection is a group of error codes in codesFile. Its texts are Markdown.
type codeSection struct {
	Title string      `yaml:"title"`
	Intro string      `yaml:"intro"`
	Codes []codeEntry `yaml:"codes"`
}

type codeEntry struct {
	Code    string `yaml:"code"`
	Status  []int  `yaml:"status"`
	Meaning string `yaml:"meaning"`
}

func writeCodes(t *testing.T, p *page, src *sources) {
	var sections []codeSection
	if err := yaml.Load([]byte(readFile(t, filepath.Join(root, codesFile))), &sections, yaml.WithKnownFields()); err != nil {
		t.Fatalf("%s: %v", codesFile, err)
	}
	for _, mismatch := range codeMismatches(sections, scanCodes(src)) {
		t.Errorf("%s: %s", codesFile, mismatch)
	}
	for _, s := range sections {
		p.heading(2, s.Title)
		p.paragraph(s.Intro)
		header := []string{"Code", "Status", "Meaning"}
		var rows [][]string
		for _, c := range s.Codes {
			var statuses []string
			for _, status := range c.Status {
				statuses = append(statuses, strconv.Itoa(status))
			}
			rows = append(rows, []string{code(c.Code), strings.Join(statuses, ", "), c.Meaning})
		}
		if !slices.ContainsFunc(s.Codes, func(c codeEntry) bool { return c.Status != nil }) {
			header = slices.Delete(header, 1, 2)
			for i := range rows {
				rows[i] = slices.Delete(rows[i], 1, 2)
			}
		}
		p.table(header, rows)
	}
}

// codeMismatches compares the documented codes and statuses with those in the sources.
func codeMismatches(sections []codeSection, found map[string]*codeUse) []string {
	var out []string
	documented := map[string][]int{}
	for _, s := range sections {
		for _, c := range s.Codes {
			documented[c.Code] = append(documented[c.Code], c.Status...)
			if found[c.Code] == nil {
				out = append(out, c.Code+" no longer exists in the sources")
			}
			if c.Meaning == "" {
				out = append(out, c.Code+" has no meaning")
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		statuses, ok := documented[name]
		if !ok {
			out = append(out, fmt.Sprintf("%s (%s) is not documented", name, found[name].place))
		} else if missing := found[name].undocumented(statuses); missing != nil {
			out = append(out, fmt.Sprintf("%s is also returned with status %s", name, strings.Join(missing, ", ")))
		}
	}
	return out
}

func TestCodeMismatches(t *testing.T) {
	t.Parallel()
	known := codeEntry{"known", []int{404}, "Known."}
	const declared = `const codeKnown = "known"; `
	for name, tc := range map[string]struct{ source, want string }{
		"in sync":        {declared + `var _ = refuse(http.StatusNotFound, codeKnown)`, ""},
		"removed":        {``, "known no longer exists"},
		"new status":     {declared + `var _ = refuse(http.StatusGone, codeKnown)`, "known is also returned with status 410"},
		"new constant":   {declared + `const CodeFresh = "fresh"`, "fresh (a.go:1:"},
		"new field":      {declared + `var _ = Doc{Code: "fresh"}`, "fresh (a.go:1:"},
		"after a status": {declared + `var _ = fault{499, "fresh", "detail"}`, "fresh (a.go:1:"},
		"computed":       {declared + `var _ = refuse(499, kind+".fresh")`, "a code that is built at run time"},
		"library error":  {declared + `var _ = fault.New("csv.fresh", "detail")`, "csv.fresh (a.go:1:"},
	} {
		src := newSources()
		src.add(t, "a.go", "package a; "+tc.source)
		got := strings.Join(codeMismatches([]codeSection{{Codes: []codeEntry{known}}}, scanCodes(src)), "\n")
		if !strings.HasPrefix(got, tc.want) || (got == "") != (tc.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
