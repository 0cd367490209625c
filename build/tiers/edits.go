package main

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"time"
)

// discardIfEdited empties Go's test cache if a file was saved during the tests. The go command examines
// a test's files only after the test has ended, so it would take a later version for the one that passed.
func discardIfEdited(ctx context.Context, began time.Time) error {
	name := editedSince(os.DirFS("."), began)
	if name == "" {
		return nil
	}
	fmt.Printf("==> %s changed during the tests, so the next run reuses no results of Go tests\n", name)
	if out, err := exec.CommandContext(context.WithoutCancel(ctx), "go", "clean", "-testcache").CombinedOutput(); err != nil {
		return fmt.Errorf("discard the cached test results: %w: %s", err, out)
	}
	return nil
}

// editedSince returns a file that was modified between since and now, or "". It ignores build output.
func editedSince(root fs.FS, since time.Time) (edited string) {
	_ = fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return nil // it was removed meanwhile
		}
		base := path.Base(name)
		if d.IsDir() {
			if base == "__pycache__" || base == "dist" || ignored(name) && base != "testdata" {
				return fs.SkipDir
			}
			return nil
		}
		if info, err := d.Info(); err == nil && info.ModTime().After(since) && !info.ModTime().After(time.Now()) {
			edited = name
			return fs.SkipAll
		}
		return nil
	})
	return edited
}
