package main

import (
	"path/filepath"
	"testing"
)

func TestTempDirIsReusedButNotShared(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "slot")
	writeFiles(t, dir, map[string]string{"left by a killed run": ""})
	for range 2 {
		remove := claimDir(dir)
		if remove == nil {
			t.Fatal("an unused directory was not claimed")
		}
		if claimDir(dir) != nil {
			t.Error("two runs claimed one directory")
		}
		remove()
	}
}
