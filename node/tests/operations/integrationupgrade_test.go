package operations_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/serviceapi"
)

// upsertOf returns an integration that skips the records with one SKU.
func upsertOf(name, skipped string) string {
	return fmt.Sprintf(`name: %s
source: {channel: {}}
steps: {filter: {field: sku, is: not_equal, value: %s}}
targets: {name: t, connection: db, sql: {driver: sqlite, table: %[1]s, mode: upsert, key: sku, create: true}, fields: [{to: sku, value: sku}, {to: name, value: name}]}
`, name, skipped)
}

// deployFormer deploys the code that the former release generates for [upsertOf] and the SKU A, after a change of its files.
func deployFormer(t *testing.T, b *nodetest.Box, name string, change func(files map[string][]byte)) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), name)
	kittest.Check(t, os.Mkdir(dir, 0o700))
	kittest.Check(t, os.WriteFile(filepath.Join(dir, "integration.yaml"), []byte(upsertOf(name, "A")), 0o600))
	if out, err := exec.CommandContext(t.Context(), testkit.BinaryOf(t, beforeSafeDefaults), "generate", dir).CombinedOutput(); err != nil {
		t.Fatalf("generate: %v: %s", err, out)
	}
	read := func(path string) []byte { return kittest.Must(os.ReadFile(filepath.Join(dir, path)))(t) }
	files := map[string][]byte{}
	for _, path := range []string{"integration.yaml", "src/integration.ts", "src/main.ts"} {
		files[path] = read(path)
	}
	change(files)
	kittest.Must(b.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage(name, files)}})))(t)
	kittest.Must(applyText(t, b.API, string(read("definitions.yaml"))))(t)
}

// awaitSkipped waits until an integration skips the records with an SKU.
func awaitSkipped(t *testing.T, b *nodetest.Box, name, sku string) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		got := nodetest.Do(t, http.MethodPost, b.Traffic+"/"+name, fmt.Sprintf(`{"sku":%q,"name":"n"}`, sku), "Content-Type", "application/json")
		if !strings.Contains(got.Body, `"skipped":1`) {
			return fmt.Errorf("%s does not skip %s: %d %s", name, sku, got.Status, got.Body)
		}
		return nil
	})
}

func TestIntegrationsRunFromTheirYAMLAfterAnUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, beforeSafeDefaults), Older: true, Nodes: 3, ODB: "replicated", Fixed: true})
	first := f.Boxes[0]
	kittest.Must(applyText(t, first.API, "{kind: outgoing, name: db, spec: {type: sql, driver: sqlite, database: db.sqlite}}"))(t)
	replaceYAML := func(text string) func(map[string][]byte) {
		return func(files map[string][]byte) { files["integration.yaml"] = []byte(text) }
	}
	deployFormer(t, first, "changed", replaceYAML(upsertOf("changed", "B")))
	deployFormer(t, first, "events", replaceYAML(strings.Replace(upsertOf("events", "B"), "upsert, key: sku", "insert", 1)))
	deployFormer(t, first, "plain", func(map[string][]byte) {})
	deployFormer(t, first, "invalid", replaceYAML(strings.Replace(upsertOf("invalid", "B"), "upsert", "merge", 1)))
	deployFormer(t, first, "xml", replaceYAML(strings.Replace(upsertOf("xml", "B"), "channel: {}", "channel: {}, format: xml", 1)))
	deployFormer(t, first, "edited", func(files map[string][]byte) {
		files["integration.yaml"], files["src/main.ts"] = []byte(upsertOf("edited", "B")), append(files["src/main.ts"], "// mine\n"...)
	})

	f.Upgrade(kittest.Binary(t))
	for _, b := range f.Boxes {
		if b != first {
			awaitSkipped(t, first, "changed", "A") // like the nodes that are not upgraded
			awaitSettings(t, first.API, "")
		}
		kittest.Check(t, b.Stop())
		b.Start()
	}
	awaitSkipped(t, first, "changed", "B") // without another restart
	const ownCode = "edited.run:edited_code invalid.run:rejected_yaml xml.run:rejected_yaml"
	awaitSettings(t, first.API, "changed.run:empty_retains "+ownCode)
	for _, name := range []string{"edited", "invalid", "xml"} {
		awaitSkipped(t, first, name, "A")
	}

	keep := func(service string) error {
		_, err := first.API.Call(t.Context(), definitionapi.ReviewSetting, definitionapi.ReviewSettingInput{Kind: "service", Name: service})
		return err
	}
	kittest.Check(t, keep("plain.run"))
	kittest.Check(t, keep("edited.run"))
	kittest.WantProblem(t, keep("invalid.run"), http.StatusUnprocessableEntity, "cannot be kept")
	awaitSettings(t, first.API, "invalid.run:rejected_yaml xml.run:rejected_yaml")

	deployFormer(t, first, "invalid", replaceYAML(upsertOf("invalid", "C")))
	awaitSkipped(t, first, "invalid", "C")
	kittest.Must(first.API.Call(t.Context(), serviceapi.RollbackServiceOp, wire.WithNameAndBody("invalid.run", serviceapi.RollbackService{})))(t)
	awaitSkipped(t, first, "invalid", "A")

	for _, b := range f.Boxes {
		kittest.Check(t, b.Stop())
	}
	first.Launch() // alone, it has no ODB, and serves its last good configuration
	kittest.Check(t, first.Await())
	awaitSkipped(t, first, "events", "B")
	if got := nodetest.Do(t, http.MethodPost, first.Traffic+"/changed", `{"sku":"A"}`, "Content-Type", "application/json"); got.Status != http.StatusServiceUnavailable {
		t.Errorf("an upsert without the ODB got %d %s; want 503", got.Status, got.Body)
	}
}
