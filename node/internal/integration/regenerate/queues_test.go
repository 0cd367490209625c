package regenerate

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

// generateQueues generates an integration with a queued target for each name, and returns its warnings and the names
// of the stored channels.
func generateQueues(t *testing.T, dir string, targets ...string) (warnings, channels string) {
	t.Helper()
	text := "name: adt\nsource: {channel: {transport: topic, topic: {name: in}}}\ntargets:\n"
	for _, name := range targets {
		text += "  - {name: " + name + ", connection: api, http: {method: POST}, unchanged: true, queue: true}\n"
	}
	if err := writeFile(filepath.Join(dir, model.File), []byte(text)); err != nil {
		t.Fatal(err)
	}
	first, err := NewPlan(dir)
	if err != nil || len(first.Edited) > 0 || first.Write() != nil {
		t.Fatalf("got the plan %+v, %v", first, err)
	}
	second, err := NewPlan(dir)
	if err != nil || len(second.Before)+len(second.After) > 0 {
		t.Fatalf("got the second plan %+v, %v; want no change", second, err)
	}
	var names []string
	for _, file := range second.stored {
		for _, d := range file.documents {
			names = append(names, d.Name)
		}
	}
	slices.Sort(names)
	return strings.Join(first.Warnings, "\n"), strings.Join(names, " ")
}

func TestChannelsOfQueues(t *testing.T) {
	for _, folder := range []string{"adt", "packages/adt"} {
		dir := filepath.Join(t.TempDir(), folder)
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if _, got := generateQueues(t, dir, "lab", "ris"); got != "adt adt.queue.lab adt.queue.ris" {
			t.Errorf("%s: got the channels %s", folder, got)
		}
		if warnings, got := generateQueues(t, dir, "labor, queue_name: lab", "ris"); got != "adt adt.queue.lab adt.queue.ris" || strings.Contains(warnings, "queue") {
			t.Errorf("%s, with the earlier queue: got the channels %s and the warnings %q", folder, got, warnings)
		}
		if warnings, got := generateQueues(t, dir, "labor", "ris"); got != "adt adt.queue.labor adt.queue.ris" || !strings.Contains(warnings, "set queue_name: lab ") {
			t.Errorf("%s, renamed: got the channels %s and the warnings %q", folder, got, warnings)
		}
	}
}

func TestExportedServiceOfARemovedQueue(t *testing.T) {
	project := t.TempDir()
	for _, name := range []string{"adt.queue.lab", "adt.queue.ris", "adt.run"} {
		if err := writeFile(filepath.Join(project, "definitions", "service", name+".yaml"), []byte("kind: service\nname: "+name+"\nspec: {}\n")); err != nil {
			t.Fatal(err)
		}
	}
	dir := filepath.Join(project, "packages", "adt")
	generateQueues(t, dir, "lab", "ris")
	if _, got := generateQueues(t, dir, "ris"); got != "adt adt.queue.ris adt.queue.ris adt.run" {
		t.Errorf("got the definitions %s; want neither the channel nor the service of lab", got)
	}
}
