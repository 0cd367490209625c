package testservers

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestDataDirectoryIsCreatedOncePerProgramAndSettings(t *testing.T) {
	for _, name := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"} {
		t.Setenv(name, t.TempDir())
	}
	program := filepath.Join(t.TempDir(), "server")
	for _, step := range []struct {
		version, setting string
		creates          bool
	}{{"9", "a", true}, {"9", "a", false}, {"9", "b", true}, {"10", "b", true}} {
		if installed, _ := os.ReadFile(program); string(installed) != step.version {
			writeFile(t, credential{}, program, step.version)
		}
		data, created := filepath.Join(t.TempDir(), "data"), false
		file := filepath.Join(data, "base", "table")
		initialize(t, &Server{program: program}, data, []string{step.setting}, func() {
			created = true
			if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte("new"), 0o600)); err != nil {
				t.Fatal(err)
			}
		})
		if content, err := os.ReadFile(file); created != step.creates || string(content) != "new" {
			t.Errorf("%+v: created is %t, and the file has %q, %v", step, created, content, err)
		}
		writeFile(t, credential{}, file, "changed by the server")
	}
}
