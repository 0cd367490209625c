package folder_test

import (
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/node/internal/ops/project/folder"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/wire/projectapi"
)

func TestEditsAreMarked(t *testing.T) {
	t.Parallel()
	for key, file := range map[string]string{"cache/c": "definitions/cache/c.yaml", "package/p": "packages/p/data.txt"} {
		dir := t.TempDir()
		_, err := folder.Write(dir, folder.Export{
			Source:      &projectapi.ProjectSource{ID: "test", Definitions: map[string]projectapi.SourceDefinition{"cache/c": {ID: "1"}, "package/p": {}}},
			Definitions: []projectapi.ProjectDefinition{{Kind: "cache", Name: "c", Text: "kind: cache\nname: c\n"}},
			Packages:    []deploy.Source{{Name: "p", Files: map[string][]byte{"main.ts": []byte("export {}")}}},
		})
		if err != nil {
			t.Fatal(err)
		}
		os.WriteFile(filepath.Join(dir, file), []byte("{kind: cache, name: c, spec: {items: 5}}"), 0o644)
		got, err := folder.Read(dir)
		if all := got.Source.Definitions; err != nil || !all[key].Edited || all["cache/c"].Edited == all["package/p"].Edited {
			t.Errorf("got %+v and %v, want only %s edited", all, err, key)
		}
	}
}

func TestOnlyItsClusterRepairsTheSourceFile(t *testing.T) {
	t.Parallel()
	for cluster, want := range map[string]string{"test": "test", "production": ""} {
		dir := t.TempDir()
		os.WriteFile(filepath.Join(dir, folder.SourceFile), []byte(`{"id": "test", <<<<<<< HEAD`), 0o644)
		result, err := folder.Write(dir, folder.Export{
			Source:      &projectapi.ProjectSource{ID: cluster},
			Definitions: []projectapi.ProjectDefinition{{Kind: "cache", Name: "c", Text: "kind: cache\nname: c\n"}},
		})
		if got, _ := folder.Read(dir); err != nil || len(result.Warnings) != 1 || got.Source.ID != want {
			t.Errorf("%s: got the source %q, %q and %v, want %q and a warning", cluster, got.Source.ID, result.Warnings, err, want)
		}
	}
}
