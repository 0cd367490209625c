package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/build/testkit"
)

// chaos runs the tests that have a long form or use the seed, the tests of other server
// and Python versions and of Windows, and the end-to-end tests under the race detector.
// Each suite can be run on its own.
func chaos(flags []string) ([]suite, error) {
	found, err := findTests(os.DirFS("."), "testkit.Chaos", "testkit.Seed", "testkit.Rand")
	var suites []suite
	for _, p := range found {
		if !slices.Contains(longest, p.dir) {
			suites = append(suites, goSuite(p.dir, append(slices.Clone(flags), only(p.tests...)), "./"+p.dir))
			continue
		}
		for _, test := range p.tests {
			s := goSuite(p.dir+" "+test, append(slices.Clone(flags), only(test)), "./"+p.dir)
			if s.exclusive = slices.Contains(needIdleMachine, test); s.exclusive {
				s.env = append(s.env, "TMPDIR="+os.TempDir()) // no linker competes for the disk
			}
			suites = append(suites, s)
		}
	}
	raced, raceErr := fullRaceSuites(os.DirFS("."), flags)
	python, pythonErr := pythonSuites(flags)
	wine, wineErr := wineSuites(flags)
	return slices.Concat(suites, mysqlSuites(flags), rabbitSuites(flags), python, raced, wine), errors.Join(err, raceErr, pythonErr, wineErr)
}

// longest are the packages with one suite per test, because all of them could exceed the timeout.
var longest = []string{"build/drill", "node/nodetest"}

// needIdleMachine are the tests that send requests at a high fixed rate or allow little time for a reply.
var needIdleMachine = []string{"TestNodesGoUnderLoad", "TestOlderClusterIsUpgraded"}

// fullRaceSuites repeats, under the race detector, what the integration tier runs without it.
func fullRaceSuites(root fs.FS, flags []string) (suites []suite, err error) {
	components, sources, err := racePackages(root)
	sequential, findErr := findTests(root, "testkit.Sequential")
	for _, dir := range endToEnd {
		suites = append(suites, raceSuite(strings.TrimPrefix(dir, "./"), append(slices.Clone(flags), "-p=1"), dir))
	}
	_, skipped := selections(sequential).split(append(components, componentNodeTests))
	for _, p := range skipped {
		suites = append(suites, raceSuite(p.dir, append(slices.Clone(flags), only(p.tests...)), "./"+p.dir))
	}
	suites = append(suites, raceSuite("sources", append(slices.Clone(flags), "-p=2", "-run=Conformance"), sources...))
	for i := range suites {
		suites[i].env = append(suites[i].env, testkit.TierVariable+"="+string(testkit.Integration))
	}
	return suites, errors.Join(err, findErr)
}

// mysqlSuites runs the database tests on each installed MySQL version but the newest, which the
// other tests use.
func mysqlSuites(flags []string) (suites []suite) {
	const prefix = ".tools/mysql-server-"
	versions, _ := filepath.Glob(prefix + "*") // the pattern is valid
	for _, dir := range versions[:max(0, len(versions)-1)] {
		version := strings.TrimPrefix(dir, prefix)
		s := goSuite("MySQL "+version, append(slices.Clone(flags), "-run=TestServers/^mysql$|TestMySQL/^mysql$"), "./odb/sqldb", "./node/internal/connector/sql")
		s.env = append(s.env, "SIGNALBOX_TEST_MYSQL="+version)
		suites = append(suites, s)
	}
	return suites
}

// rabbitSuites runs the AMQP tests and the guide's examples on each RabbitMQ from conda-forge.
func rabbitSuites(flags []string) (suites []suite) {
	root, err := os.Getwd()
	installed, _ := filepath.Glob(".tools/rabbitmq-server-*/complete") // the pattern is valid
	if err != nil || len(installed) == 0 {
		return []suite{{name: "RabbitMQ 4", missing: "it is not in .tools; make chaos installs it where micromamba is available"}}
	}
	for _, marker := range installed {
		home := filepath.Join(root, filepath.Dir(marker))
		for _, s := range []suite{
			goSuite(filepath.Base(home), flags, "./node/internal/connector/amqp"),
			goSuite(filepath.Base(home)+" guide", append(slices.Clone(flags), only("TestAMQPGuide")), "./node/cli"),
		} {
			s.env = append(s.env, "SIGNALBOX_TEST_RABBITMQ="+home)
			suites = append(suites, s)
		}
	}
	return suites
}
