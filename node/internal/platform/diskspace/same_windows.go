package diskspace

import (
	"path/filepath"
	"strings"
)

// Same reports whether two folders are on one volume. It is false if either cannot be read.
func Same(a, b string) bool {
	first := volumeOf(a)
	return first != "" && strings.EqualFold(first, volumeOf(b))
}

func volumeOf(folder string) string {
	resolved, err := filepath.EvalSymlinks(folder)
	if err == nil {
		resolved, err = filepath.Abs(resolved)
	}
	if err != nil {
		return ""
	}
	return filepath.VolumeName(resolved)
}
