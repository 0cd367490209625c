package tests_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

// Planning this many definitions would take several times the memory that the node has.
func TestTooManyDefinitionsAreRejectedInLittleMemory(t *testing.T) {
	t.Parallel()
	b := startBoxed(t, 256<<20, 1024)
	dir := t.TempDir()
	var files []projectapi.Document
	for part := range 2 { // each file is below the limit
		var text strings.Builder
		for i := range odb.MaxDefinitions/2 + 1 {
			fmt.Fprintf(&text, "---\nkind: job\nname: j%d-%d\nspec: {service: small.echo, interval: 1h}\n", part, i)
		}
		file := projectapi.Document{Name: fmt.Sprint(part, ".yaml"), Text: text.String()}
		if err := os.WriteFile(filepath.Join(dir, file.Name), []byte(file.Text), 0o600); err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	const want = "the input contains more than 150000 definitions"
	_, planErr := b.API.Call(t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: files}))
	_, applyErr := b.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: files}))
	for _, err := range []error{planErr, applyErr} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	// The token is not valid, so this error can only come from the command itself.
	cmd := exec.CommandContext(t.Context(), b.program(t, kittest.Binary(t), 1024), "apply", "-f", dir, "--url", b.Control, "--ca", b.CA, "--token", "none")
	if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), want) {
		t.Errorf("apply printed %q (%v), want %q", out, err, want)
	}
}
