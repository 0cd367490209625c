package main

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/node/internal/payload/fileops"
	"signalbox.internal/node/internal/platform/pgp"
	"signalbox.internal/node/internal/runtime/secrets"
	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/internal/traffic/zatoapi"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
)

func TestTablesAreCurrent(t *testing.T) {
	files, err := generate()
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range files {
		if got, err := os.ReadFile(filepath.Join("../../..", name)); err != nil || string(got) != string(want) {
			t.Errorf("%s differs from the declarations (%v); run: go run ./node/cmd/declgen", name, err)
		}
	}
}

// operationNames returns the operations that a node registers.
func operationNames(t *testing.T) []string {
	t.Helper()
	host, err := service.NewHost(
		new(workflow.Runner).Operations(), new(topics.Manager).Operations(), zatoapi.Operations(nil),
		secrets.Lookup(nil).Operations(), new(outgoing.Manager).Operations(), state.New(state.Config{}).Operations(),
		pgp.FakeOperations(), fileops.Operations(""),
	)
	if err != nil {
		t.Fatal(err)
	}
	names := host.Names()
	for _, c := range all.Connectors(all.Config{}) {
		names = slices.AppendSeq(names, maps.Keys(c.Operations()))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// The file lists each operation, so that one that inherits the effect of its group is reviewed too.
func TestEveryOperationIsDeclared(t *testing.T) {
	const file = "testdata/effects.txt"
	byEffect := map[string][]string{}
	for _, name := range operationNames(t) {
		e, declared := effect.Declared(name)
		if !declared {
			t.Errorf("%s declares no effect", name)
		}
		byEffect[e.String()] = append(byEffect[e.String()], name)
	}
	var got strings.Builder
	for _, e := range slices.Sorted(maps.Keys(byEffect)) {
		got.WriteString(e + "\n")
		for names := range slices.Chunk(byEffect[e], 6) {
			got.WriteString("\t" + strings.Join(names, " ") + "\n")
		}
	}
	if want, err := os.ReadFile(file); err != nil || got.String() != string(want) {
		t.Errorf("the effects differ from %s (%v); if they are correct, replace it with:\n%s", file, err, got.String())
	}
}
