package main

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"signalbox.internal/build/testkit"
)

// freshVariable is 1 if no earlier result may be reused.
const freshVariable = "SIGNALBOX_TEST_FRESH"

// suiteCache stores the results of a tier's passed suites, each with a hash of its inputs.
type suiteCache struct {
	root    string   // the repository
	dir     string   // where the records are
	environ []string // of this process
	fresh   bool     // records are written but not reused
}

func newSuiteCache(root string, tier testkit.Tier, environ []string) *suiteCache {
	return &suiteCache{
		root:    root,
		dir:     filepath.Join(root, "build", "dev", "results", string(tier)),
		environ: environ,
		fresh:   slices.Contains(environ, freshVariable+"=1"),
	}
}

// record is the stored form of a passed suite.
type record struct {
	Key     string
	Results []storedResult
}

type storedResult struct {
	Package, Test, Status string
	Output                []string
}

func (c *suiteCache) path(s suite) string {
	return filepath.Join(c.dir, url.QueryEscape(s.name)+".json")
}

// keys returns the hash of each suite's current inputs, or "" for a suite that declares none.
func (c *suiteCache) keys(suites ...suite) ([]string, error) {
	files, err := readSnapshot(os.DirFS(c.root))
	if err != nil {
		return nil, err
	}
	machine := c.machine()
	digests := map[string]string{} // of binaries, by path
	keys := make([]string, len(suites))
	for i, s := range suites {
		if s.inputs == nil {
			continue
		}
		used := files.closureOf(*s.inputs)
		// A seed that the user sets is in the environment. Any other seed's result is as good as this one's.
		command := slices.DeleteFunc(slices.Clone(s.command), func(arg string) bool { return strings.HasPrefix(arg, "-shuffle=") })
		hash := sha256.New()
		fmt.Fprintf(hash, "%q %q %q %x\n", machine, command, s.env, used.digest())
		for _, setting := range c.environ {
			if name, binary, _ := strings.Cut(setting, "="); used.variables[name] {
				if digests[binary] == "" {
					digests[binary] = fileDigest(binary)
				}
				fmt.Fprintln(hash, digests[binary])
			}
		}
		if s.inputs.ui { // a test checks that the manual's links lead to files
			fmt.Fprintln(hash, slices.Sorted(maps.Keys(files.text)))
		}
		keys[i] = hex.EncodeToString(hash.Sum(nil))
	}
	return keys, nil
}

// machine describes what all suites depend on: the toolchain, the environment and the installed servers.
func (c *suiteCache) machine() []string {
	facts := []string{runtime.Version(), fmt.Sprint(os.Geteuid(), runtime.NumCPU()), fileDigest("/var/lib/dpkg/status")}
	tools, _ := os.ReadDir(filepath.Join(c.root, ".tools")) // there may be none
	for _, tool := range tools {
		if _, err := os.Stat(filepath.Join(c.root, ".tools", tool.Name(), "complete")); err == nil {
			facts = append(facts, tool.Name())
		}
	}
	for _, setting := range slices.Sorted(slices.Values(c.environ)) {
		name, _, _ := strings.Cut(setting, "=")
		ours := strings.HasPrefix(name, "SIGNALBOX_") && name != freshVariable
		if ours || strings.HasPrefix(name, "GO") || slices.Contains([]string{"PATH", "TMPDIR", "CHROMIUM", "COUNT"}, name) {
			facts = append(facts, setting)
		}
	}
	return facts
}

// fileDigest returns a hash of a file's contents, or "none" if it cannot be read.
func fileDigest(name string) string {
	file, err := os.Open(name)
	if err != nil {
		return "none"
	}
	defer func() { _ = file.Close() }() // only read
	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return "none"
	}
	return hex.EncodeToString(hash.Sum(nil))
}

// load returns the results of a suite that passed with this key.
func (c *suiteCache) load(s suite, key string) (all results, found bool) {
	var stored record
	text, err := os.ReadFile(c.path(s))
	if c.fresh || err != nil || json.Unmarshal(text, &stored) != nil || stored.Key != key {
		return nil, false
	}
	for _, r := range stored.Results {
		all = append(all, &result{pkg: r.Package, test: r.Test, status: r.Status, output: r.Output, cached: true})
	}
	return all, true
}

// store records a suite if it passed and its inputs still have the key. Otherwise it deletes the suite's record.
func (c *suiteCache) store(s suite, key string, o outcome) error {
	passed := o.err == nil && (s.plain || len(o.results) > 0) && !slices.ContainsFunc(o.results, (*result).failed)
	if !passed {
		return os.RemoveAll(c.path(s))
	}
	now, err := c.keys(s)
	if err != nil || now[0] != key {
		return err
	}
	stored := record{Key: key}
	for _, r := range o.results {
		stored.Results = append(stored.Results, storedResult{Package: r.pkg, Test: r.test, Status: r.status, Output: r.output})
	}
	text, err := json.Marshal(stored)
	if err != nil {
		return err
	}
	return c.write(c.path(s), text)
}

// write needs no atomic replacement: a truncated record does not parse, and its suite runs again.
func (c *suiteCache) write(name string, text []byte) error {
	if err := os.MkdirAll(c.dir, 0o755); err != nil {
		return err
	}
	return os.WriteFile(name, text, 0o644)
}

// resumeSeed returns the seed of an unfinished run. If there is none, it stores and returns the given one.
func (c *suiteCache) resumeSeed(seed string) (string, error) {
	name := filepath.Join(c.dir, "seed")
	if stored, _ := os.ReadFile(name); len(stored) > 0 && !c.fresh { // usually there is none
		return string(stored), nil
	}
	return seed, c.write(name, []byte(seed))
}

// finish lets the next run choose a new seed.
func (c *suiteCache) finish() error { return os.RemoveAll(filepath.Join(c.dir, "seed")) }
