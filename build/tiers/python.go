package main

import (
	"os"
	"path/filepath"
	"slices"

	"signalbox.internal/build/testkit"
)

// pythonSuites runs the Python tests on each CPython from conda-forge.
func pythonSuites(flags []string) (suites []suite, err error) {
	root, err := os.Getwd()
	installed, _ := filepath.Glob(".tools/python-*/complete") // the pattern is valid
	if err != nil || len(installed) == 0 {
		return []suite{{name: "Python versions", missing: "they are not in .tools; make chaos installs them where micromamba is available"}}, err
	}
	found, err := findTests(os.DirFS("."), "testkit.Python", "testkit.PythonWith")
	var tests, packages []string
	for _, p := range found {
		// The commands' scripts are selected below, and the other packages test failures of the cluster.
		if p.dir != "node/cli" && !slices.Contains(longest, p.dir) {
			tests, packages = append(tests, p.tests...), append(packages, "./"+p.dir)
		}
	}
	for _, marker := range installed {
		home := filepath.Join(root, filepath.Dir(marker))
		for _, s := range []suite{
			goSuite(filepath.Base(home), append(slices.Clone(flags), only(tests...)), packages...),
			goSuite(filepath.Base(home)+" commands", append(slices.Clone(flags), "-run=^Test(Integration)?Scripts$/(python|zato)"), "./node/cli"),
		} {
			s.env = append(s.env, testkit.PythonVariable+"="+filepath.Join(home, "bin", "python"), testkit.TierVariable+"="+string(testkit.Integration))
			suites = append(suites, s)
		}
	}
	return suites, err
}
