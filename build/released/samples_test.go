package released_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
)

// The forms in which a fixture is stored.
const (
	sqliteBox     = "box.tar.gz"
	replicatedBox = "box-replicated.tar.gz"
	backupFile    = "cluster.sbx"
)

// variant is one way to continue the samples of a fixture.
type variant struct {
	fixture    string // its folder
	file       string // one of the forms above
	redeployed bool   // the packages are generated and deployed again before their work continues
}

// forEachVariant runs a subtest for each form of a fixture, with its deployed packages and with new versions.
func forEachVariant(t *testing.T, fixture string, test func(*testing.T, variant)) {
	t.Helper()
	for form, file := range map[string]string{"sqlite": sqliteBox, "replicated": replicatedBox, "restored": backupFile} {
		for code, redeployed := range map[string]bool{"deployed": false, "redeployed": true} {
			t.Run(fixture+"/"+form+"/"+code, func(t *testing.T) {
				testkit.NoRerun(t)
				if file == replicatedBox {
					testkit.Needs(t, testkit.Integration) // a killed node's leases can last for a minute
				}
				t.Parallel()
				test(t, variant{fixture, file, redeployed})
			})
		}
	}
}

// dataDirectory returns a new data directory with the variant's data.
func (v variant) dataDirectory(t *testing.T) string {
	t.Helper()
	if v.file == backupFile {
		return restore(t, v.fixture, v.file)
	}
	return unpack(t, v.fixture, v.file)
}

// TestSamples continues the work that a release's integrations, child workflows, agents and OAuth 2 consents
// have left. The partner must receive each effect exactly once.
func TestSamples(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for _, release := range releasesWith(t, "testdata/ledger") {
		forEachVariant(t, release, func(t *testing.T, v variant) {
			p := startPartner(t)
			dir := v.dataDirectory(t)
			if v.file == backupFile {
				copyTables(t, release, dir)
			}
			n := startAtReleaseDate(t, release, nodetest.Options{Dir: dir})
			awaitRedis(t, n)
			if v.file == backupFile {
				kittest.DeliverRestored(t, n.API)
			}
			if v.redeployed {
				regenerate(t, n, release, "accounts", "adt", "catalog", "ledger", "prices", "sensors", "sites", "stock", "zones")
				for _, name := range []string{"desk", "family", "labels"} {
					redeploy(t, n, release, name)
				}
			}
			checkEffectiveCode(t, n, v)
			n.Deploy("query", queryService)
			update(t, n, "outgoing", "keep.partner", object{"enabled": true, "url": p.url})
			update(t, n, "outgoing", "keep.lab", object{"enabled": true, "port": p.hl7Port})

			checkChangedRecords(t, n, p)
			checkMirror(t, n, v)
			checkTruncatedFile(t, n)
			checkHL7Queue(t, n, p)
			checkStoredResponse(t, n, p)
			checkEditedCode(t, n, p)
			checkChildRuns(t, n, v)
			checkToolCall(t, n)
			checkConsent(t, n, p)
			checkPartnerMetrics(t, n)
			if v.redeployed { // checkFlow has the deployed package
				checkIntegration(t, n)
			}
			if v.file != backupFile { // a backup has no files, buffers or message samples
				checkRemoval(t, n)
				checkKilledRun(t, n, p, release)
				checkPausedBuffer(t, n, p)
				checkRehearsal(t, n, release)
			}
			checkStalledChannelsRecover(t, n)
		})
	}
}

// copyTables gives a restored node the database of the integrations' tables, as if that were on a server.
func copyTables(t *testing.T, release, dir string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Join(dir, "data"), 0o700))
	for _, file := range testkit.Glob(t, unpack(t, release, sqliteBox), "data/keep.sqlite*") {
		must(t, os.WriteFile(filepath.Join(dir, "data", filepath.Base(file)), readFile(t, file), 0o600))
	}
}

// copySources returns a temporary copy of a released package.
func copySources(t *testing.T, fixture, name string) string {
	t.Helper()
	dir := filepath.Join(testkit.DataDir(t), name)
	must(t, os.CopyFS(dir, os.DirFS(filepath.Join(fixture, "testdata", name))))
	return dir
}

// regenerate replaces released integrations and their definitions with the output of today's generator.
func regenerate(t *testing.T, n *nodetest.Node, fixture string, names ...string) {
	t.Helper()
	var packages []api.Package
	var definitions []string
	for _, name := range names {
		dir := copySources(t, fixture, name)
		if out, code := signalbox(t, "generate", dir); code != 0 {
			t.Fatalf("generate %s exited with %d: %s", name, code, out)
		}
		packages = append(packages, newVersion(name, readTree(t, dir)))
		definitions = append(definitions, string(readFile(t, dir, "definitions.yaml")))
	}
	if _, err := n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: packages})); err != nil {
		t.Fatalf("deploy the generated packages: %v", err)
	}
	n.Apply(strings.Join(definitions, "\n---\n"))
}

// update sets fields of a definition, and waits until the node has applied them.
func update(t *testing.T, n *nodetest.Node, kind, name string, fields object) {
	t.Helper()
	d, err := n.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: kind, Name: name})
	must(t, err)
	spec := parse(t, string(d.Spec))
	mergeInto(spec, fields)
	d.Spec, err = json.Marshal(spec)
	must(t, err)
	_, err = n.API.UpdateDefinition(t.Context(), d, "")
	must(t, err)
	awaitLatestRevision(t, n)
}

func mergeInto(spec, fields object) {
	for name, value := range fields {
		if at(spec, name) != nil && at(value) != nil {
			mergeInto(at(spec, name), at(value))
		} else {
			spec[name] = value
		}
	}
}

func awaitLatestRevision(t *testing.T, n *nodetest.Node) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		status, err := n.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		if err == nil && !status.Level {
			return fmt.Errorf("the node has not applied revision %d", status.Revision)
		}
		return err
	})
}

// stalledChannels report a problem until their samples are continued.
var stalledChannels = []string{"adt.queue.lab", "catalog", "ledger"}

func isStalledChannel(p statusapi.NodeProblem) bool {
	return p.Kind == "channel" && slices.Contains(stalledChannels, p.Name)
}

// isProblemOfSample reports whether a problem is part of a fixture. The channel sensors never has its broker.
func isProblemOfSample(p statusapi.NodeProblem) bool {
	return isStalledChannel(p) || p.Kind == "channel" && p.Name == "sensors"
}

func checkStalledChannelsRecover(t *testing.T, n *nodetest.Node) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		problems, err := n.API.List(t.Context(), statusapi.ListProblems, wire.None{})
		if i := slices.IndexFunc(problems, isStalledChannel); i >= 0 {
			return fmt.Errorf("the node still reports %+v", problems[i])
		}
		return err
	})
}
