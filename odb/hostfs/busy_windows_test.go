package hostfs

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/windows"

	"signalbox.internal/build/testkit"
)

func TestScannerHoldsFile(t *testing.T) {
	for name, op := range map[string]func(path, other string) error{
		"rename":      func(path, _ string) error { return Rename(path, path+".new") },
		"replace":     func(path, other string) error { return Rename(other, path) },
		"remove":      func(path, _ string) error { return Remove(path) },
		"remove tree": func(path, _ string) error { return RemoveAll(filepath.Dir(path)) },
		"read":        func(path, _ string) error { _, err := ReadFile(path); return err },
	} {
		t.Run(name, func(t *testing.T) {
			path, other := newFile(t), newFile(t)
			scanner, err := windows.CreateFile(windows.StringToUTF16Ptr(path), windows.GENERIC_READ, 0, nil, windows.OPEN_EXISTING, 0, 0)
			check(t, err)
			testkit.Bubble(t, func(t *testing.T) {
				if err := op(path, other); !IsBusy(err) {
					t.Errorf("while the file stays open: got %v, want a busy file", err)
				}
				_, err := os.Stat(path)
				check(t, err)
				time.AfterFunc(time.Second, func() { windows.CloseHandle(scanner) })
				check(t, op(path, other))
			})
		})
	}
}
