package integration_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
)

func TestEveryCaseIsWellFormed(t *testing.T) {
	t.Parallel()
	for _, path := range testkit.Glob(t, caseRoot, "*/*/integration.yaml") {
		folder := caseFolder(filepath.Dir(path))
		for _, kind := range folder.databases(t) {
			folder.load(t, kind)
		}
	}
}

func TestMisspelledKeyOfACaseIsAnError(t *testing.T) {
	t.Parallel()
	for _, run := range []string{
		"{typo: 1}", "{counts: {typo: 1}}", "{input: {typo: a}}", "{input: [a, {typo: b}]}", "{files: {a: {typo: b}}}",
		"{requests: [{typo: a}]}", "{replies: [{body: {zip: {a: {typo: b}}}}]}", "{counts: {sqlite: {typo: 1}}}", "{counts: {sqlite: {}, typo: {}}}",
	} {
		if _, err := parseCase([]byte("{about: a, runs: ["+run+"]}"), "sqlite"); !strings.Contains(fmt.Sprint(err), "typo") {
			t.Errorf("%s: got %v; want an error that names the key", run, err)
		}
	}
}

func TestValuesOfACaseByDatabase(t *testing.T) {
	t.Parallel()
	const text = `{about: a, setup: [x, {sqlite: s, mariadb: m}], runs: [{rows: {t: [[007, 1.50, null, "", "null", {postgres: p, default: d}]]}}]}`
	const row = `["007", "1.50", null, "", "null", `
	for kind, want := range map[string]string{
		"sqlite": `[x s] [` + row + `"d"]]`, "mysql": `[x m] [` + row + `"d"]]`, "postgres": `[x] [` + row + `"p"]]`,
	} {
		spec := kittest.Must(parseCase([]byte(text), kind))(t)
		if got := fmt.Sprint(spec.Setup, rowTexts(spec.Runs[0].Rows["t"])); got != want {
			t.Errorf("%s: got %s; want %s", kind, got, want)
		}
	}
}

func TestWildcardOfACase(t *testing.T) {
	t.Parallel()
	for got, want := range map[string]bool{"a-.csv": true, "a-1.csv.csv": true, "a-1.csv\n": false, "a-\n.csv": false, "b-1.csv": false, "a-1": false} {
		if matchesText(got, "a-${any}.csv") != want {
			t.Errorf("%q matches: got %t; want %t", got, !want, want)
		}
	}
}
