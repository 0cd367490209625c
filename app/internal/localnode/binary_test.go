//go:build !windows

package localnode

import (
	"os"
	"path/filepath"
	"testing"
)

func TestFindBinary(t *testing.T) {
	t.Parallel()
	const packaged = "lib/signalbox-desktop/signalbox"
	for name, c := range map[string]struct {
		executable, want string
		files            []string
	}{
		"archive":               {"bin/signalbox-desktop", "bin/signalbox", []string{"bin/signalbox"}},
		"both packages":         {"bin/signalbox-desktop", packaged, []string{"bin/signalbox", packaged}},
		"missing":               {"bin/signalbox-desktop", "", nil},
		"app named like a node": {"bin/signalbox", "", []string{"bin/signalbox"}},
	} {
		root := t.TempDir()
		for _, file := range c.files {
			path := filepath.Join(root, file)
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, nil, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if c.want != "" {
			c.want = filepath.Join(root, c.want)
		}
		if got := binaryFor(filepath.Join(root, c.executable)); got != c.want {
			t.Errorf("%s: binaryFor() = %q, want %q", name, got, c.want)
		}
	}
}
