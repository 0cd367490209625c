package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

const mit = "Permission is hereby granted, free of charge, to any person\nobtaining a copy"

// ui makes a user interface's folder: a lock file, and installed packages with their files.
func ui(t *testing.T, packages map[string]string, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	lock := map[string]json.RawMessage{"": json.RawMessage(`{"name":"ui"}`)}
	for name, entry := range packages {
		lock["node_modules/"+name] = json.RawMessage(entry)
		write(t, filepath.Join(dir, "node_modules", name, "package.json"), `{"author":{"name":"Ann"}}`)
	}
	for name, text := range files {
		write(t, filepath.Join(dir, "node_modules", name), text)
	}
	b, err := json.Marshal(map[string]any{"lockfileVersion": 3, "packages": lock})
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "package-lock.json"), string(b))
	return dir
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// self returns the test binary. Its inventory needs the licence file of Go, which some
// distributions move out of GOROOT.
func self(t *testing.T) string {
	t.Helper()
	root, err := goOutput(t.Context(), "env", "GOROOT")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(strings.TrimSpace(string(root)), "LICENSE")); err != nil {
		testkit.Needs(t, testkit.Integration)
		testkit.Missing(t, "a Go installation with its licence file, as from go.dev: %v", err)
	}
	path, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// sbomComponent decodes a component independently of the library that encoded it.
type sbomComponent struct {
	Ref      string `json:"bom-ref"`
	Hashes   []struct{ Alg, Content string }
	Licenses []struct{ Expression string }
}

// The bill names the product, what is linked in, what is bundled and what lies beside it,
// each once, and everything in it refers to something in it.
func TestCycloneDX(t *testing.T) {
	t.Parallel()
	folder := ui(t, map[string]string{
		"@a/b": `{"version":"1.0.0","license":"MIT","integrity":"sha512-` + strings.Repeat("A", 86) + `=="}`,
		"c":    `{"version":"2.0.0","license":"(MIT OR GPL-3.0)"}`,
		"tool": `{"version":"3.0.0","license":"MIT","dev":true}`,
		"type": `{"version":"3.0.0","license":"MIT","devOptional":true}`,
	}, nil)
	other := filepath.Join(t.TempDir(), "setup.exe")
	write(t, other, "abc")
	args := []string{"cyclonedx", "-ui", folder, "-file", other, "-name", "x", "-version", "1.2.3", "-time", "1700000000", self(t), self(t)}
	var first, second bytes.Buffer
	if err := run(t.Context(), args, &first); err != nil {
		t.Fatal(err)
	}
	if err := run(t.Context(), args, &second); err != nil || !bytes.Equal(first.Bytes(), second.Bytes()) {
		t.Errorf("the same input gives other bytes (%v)", err)
	}
	var d struct {
		SpecVersion, SerialNumber string
		Metadata                  struct {
			Timestamp string
			Component sbomComponent
		}
		Components   []sbomComponent
		Dependencies []struct{ DependsOn []string }
	}
	if err := json.Unmarshal(first.Bytes(), &d); err != nil {
		t.Fatal(err)
	}
	if d.Metadata.Component.Ref != "x@1.2.3" || d.Metadata.Timestamp != "2023-11-14T22:13:20Z" || d.SpecVersion != "1.6" {
		t.Errorf("the document is about %+v", d.Metadata)
	}
	if !regexp.MustCompile(`^urn:uuid:[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$`).MatchString(d.SerialNumber) {
		t.Errorf("its number is %q", d.SerialNumber)
	}
	var names []string
	for _, c := range d.Components {
		names = append(names, c.Ref)
		if !slices.Contains(d.Dependencies[0].DependsOn, c.Ref) {
			t.Errorf("nothing depends on %s", c.Ref)
		}
	}
	// The two modules are those that the test binary is linked with.
	if len(names) != 6 || !strings.HasPrefix(names[0], "pkg:golang/stdlib@1.") ||
		!strings.HasPrefix(names[1], "pkg:golang/github.com/CycloneDX/cyclonedx-go@v") ||
		!strings.HasPrefix(names[2], "pkg:golang/github.com/google/uuid@v") ||
		!slices.Equal(names[3:], []string{"pkg:npm/%40a/b@1.0.0", "pkg:npm/c@2.0.0", "setup.exe"}) {
		t.Fatalf("the parts are %q", names)
	}
	if h := d.Components[1].Hashes; len(h) != 1 || h[0].Alg != "SHA-256" || len(h[0].Content) != 64 {
		t.Errorf("the module's checksum is %v", h)
	}
	if h := d.Components[3].Hashes; len(h) != 1 || h[0].Alg != "SHA-512" || len(h[0].Content) != 128 {
		t.Errorf("the package's checksum is %v", h)
	}
	if l := d.Components[4].Licenses; len(l) != 1 || l[0].Expression != "MIT OR GPL-3.0" {
		t.Errorf("the licence to choose is %+v", l)
	}
	if h := d.Components[5].Hashes; len(h) != 1 || !strings.HasPrefix(h[0].Content, "ba7816bf") {
		t.Errorf("the program's checksum is %v", h)
	}
}

// The texts that go with a binary have every part's licence, or what its author says instead.
func TestLicences(t *testing.T) {
	t.Parallel()
	folder := ui(t, map[string]string{"a": `{"version":"1.0.0","license":"MIT"}`, "b": `{"version":"2.0.0","license":"ISC"}`},
		map[string]string{"a/LICENSE.md": mit, "a/notice": "A notice", "a/licensing.go": "package licensing"})
	var out bytes.Buffer
	if err := run(t.Context(), []string{"licences", "-ui", folder, self(t)}, &out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"stdlib 1.", "Redistribution and use", "\na 1.0.0\n\n" + mit, "A notice", "\nb 2.0.0\n\nThe package has no licence file. Its package.json says: ISC, author Ann"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing", want)
		}
	}
	if strings.Contains(out.String(), "package licensing") {
		t.Error("a source file counts as a licence")
	}
}

// The bundled fonts are shipped with their licence text.
func TestFontLicence(t *testing.T) {
	t.Parallel()
	const text = "SIL OPEN FONT LICENSE Version 1.1"
	folder := ui(t, map[string]string{"font": `{"version":"1.0.0","license":"OFL-1.1"}`}, map[string]string{"font/LICENSE": text})
	var out bytes.Buffer
	if err := run(t.Context(), []string{"licences", "-ui", folder, self(t)}, &out); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(out.String(), text) {
		t.Errorf("the licences lack %q", text)
	}
}

// What may not be shipped is an error that names it.
func TestRefuses(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ entry, text, want string }{
		"copyleft":           {`{"version":"1.0.0","license":"GPL-3.0-only"}`, "GNU", "x 1.0.0 is under GPL-3.0-only"},
		"copyleft in part":   {`{"version":"1.0.0","license":"MIT AND GPL-3.0-only"}`, "GNU", "may not be shipped with"},
		"nested choice":      {`{"version":"1.0.0","license":"(MIT OR X) AND GPL-3.0-only"}`, mit, "may not be shipped with"},
		"no licence":         {`{"version":"1.0.0"}`, "do not use", "no licence that is known here"},
		"unknown expression": {`{"version":"1.0.0","license":"SEE LICENSE"}`, mit, "is under SEE LICENSE"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder := ui(t, map[string]string{"x": c.entry}, map[string]string{"x/LICENSE": c.text})
			err := run(t.Context(), []string{"licences", "-ui", folder, self(t)}, &bytes.Buffer{})
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("error %v, want one with %q", err, c.want)
			}
		})
	}
	empty := t.TempDir()
	write(t, filepath.Join(empty, "package-lock.json"), `{"lockfileVersion":2}`)
	for name, c := range map[string]struct {
		args []string
		want string
	}{
		"nothing":           {nil, "want: inventory"},
		"no binary":         {[]string{"licences"}, "which binaries?"},
		"unknown form":      {[]string{"spdx", self(t)}, "want: inventory"},
		"unknown flag":      {[]string{"licences", "-x", self(t)}, "not defined: -x"},
		"no version":        {[]string{"cyclonedx", self(t)}, "needs -version and -time"},
		"not a Go program":  {[]string{"licences", filepath.Join(empty, "package-lock.json")}, "read what is in"},
		"no user interface": {[]string{"licences", "-ui", filepath.Join(empty, "x"), self(t)}, "read the user interface's packages"},
		"other lock file":   {[]string{"licences", "-ui", empty, self(t)}, "has the form 2"},
		"no such program":   {[]string{"licences", "-file", filepath.Join(empty, "x"), self(t)}, "read what is shipped"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if err := run(t.Context(), c.args, &bytes.Buffer{}); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("error %v, want one with %q", err, c.want)
			}
		})
	}
}

// A package under an alias is listed by its real name, which scanners know, with its notices.
func TestAliasedPackage(t *testing.T) {
	t.Parallel()
	parts, err := npmParts(ui(t, map[string]string{"alias": `{"name":"real","version":"1.0.0","license":"MIT"}`},
		map[string]string{"alias/LICENSE": mit, "alias/ThirdPartyNoticeText.txt": "Includes code by Bob."}))
	if err != nil || len(parts) != 1 {
		t.Fatalf("parts = %v, %v; want one", parts, err)
	}
	p := parts[0]
	if err := p.licence(); err != nil || p.purl != "pkg:npm/real@1.0.0" || len(p.texts) != 2 {
		t.Errorf("got %s with %q, %v; want pkg:npm/real@1.0.0 with two texts", p.purl, p.texts, err)
	}
}

// A dual-licensed module ships with the text of the chosen licence only, while it offers it.
func TestChosenLicence(t *testing.T) {
	t.Parallel()
	p := part{name: "github.com/eclipse/paho.golang", dir: t.TempDir()}
	write(t, filepath.Join(p.dir, "LICENSE"), "Eclipse Public License - v 2.0")
	if err := p.licence(); err == nil || !strings.Contains(err.Error(), "does not offer BSD-3-Clause") {
		t.Errorf("without the chosen licence: %v", err)
	}
	text := filepath.Join(p.dir, "edl-v10")
	write(t, text, "Redistribution and use in source and binary forms are permitted. Neither the name of the Foundation")
	if err := p.licence(); err != nil || p.spdx != "BSD-3-Clause" || !slices.Equal(p.texts, []string{text}) {
		t.Errorf("the licence is %q in %q, %v", p.spdx, p.texts, err)
	}
}

// check examines modules and npm packages without a binary.
func TestCheck(t *testing.T) {
	t.Parallel()
	module, err := goOutput(t.Context(), "list", "-m", "-f", "{{.Path}}@{{.Version}}", "github.com/google/uuid")
	if err != nil {
		t.Fatal(err)
	}
	check := func(licence string) (string, error) {
		var out bytes.Buffer
		folder := ui(t, map[string]string{"x": `{"version":"1.0.0","license":"` + licence + `"}`}, nil)
		err := run(t.Context(), []string{"check", "-ui", folder, strings.TrimSpace(string(module))}, &out)
		return out.String(), err
	}
	if out, err := check("MIT"); err != nil || !strings.Contains(out, "of 2 modules") {
		t.Errorf("permitted licences: %q, %v", out, err)
	}
	if _, err := check("GPL-3.0-only"); err == nil || !strings.Contains(err.Error(), "x 1.0.0 is under GPL-3.0-only") {
		t.Errorf("a copyleft licence: %v", err)
	}
}

func TestIdentify(t *testing.T) {
	t.Parallel()
	const bsd = "Redistribution and use in source and binary forms, with or without modification, are permitted."
	const isc = "Permission to use, copy, modify, and/or distribute this software for any\npurpose with or without fee is hereby granted"
	for text, want := range map[string]string{
		mit:                               "MIT",
		bsd:                               "BSD-2-Clause",
		bsd + "\nNeither the name of X":   "BSD-3-Clause",
		isc + ", provided that the above": "ISC",
		isc + ".\n":                       "0BSD",
		"Apache License\n                 Version 2.0, January 2004": "Apache-2.0",
		"Mozilla Public License Version 2.0":                         "MPL-2.0",
		"GNU GENERAL PUBLIC LICENSE":                                 "",
	} {
		if got := identify(text); got != want {
			t.Errorf("%.40q is taken for %q, want %q", text, got, want)
		}
	}
}
