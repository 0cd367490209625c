//go:build linux || windows || darwin

package volume

import (
	"path/filepath"
	"testing"
)

func TestLocalVolumeIsKnown(t *testing.T) {
	v, err := Of(filepath.Join(t.TempDir(), "missing", "file"))
	if err != nil || v.Mount == "" || v.Kind == "" || v.Free <= 0 || v.Size < v.Free || v.ReadOnly {
		t.Errorf("got %+v, %v; want a writable volume with its kind and size", v, err)
	}
}
