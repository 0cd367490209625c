package localnode

import (
	"os"
	"path/filepath"
	"runtime"
)

// FindBinary returns the node binary that is shipped with the running app, or "" if there
// is none. The Linux packages use a private directory, because the node's own package owns
// /usr/bin/signalbox and may have another version. PATH is not searched for the same reason.
func FindBinary() string {
	executable, err := os.Executable()
	if err != nil {
		return ""
	}
	return binaryFor(executable)
}

func binaryFor(executable string) string {
	name := "signalbox"
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	dir := filepath.Dir(executable)
	for _, path := range []string{filepath.Join(dir, "..", "lib", "signalbox-desktop", name), filepath.Join(dir, name)} {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && path != executable {
			return path
		}
	}
	return ""
}
