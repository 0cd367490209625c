// Package hostpath validates the paths that commands write to.
package hostpath

import (
	"fmt"
	"path/filepath"
	"regexp"

	"signalbox.internal/odb/hostfs"
)

var (
	// devicePrefix matches the start of a path in a device namespace of Windows.
	devicePrefix = regexp.MustCompile(`^(//[.?]|/\?\?)(/|$)`)
	// deviceFolder matches such a path if it leads into a drive, a volume or a share.
	deviceFolder = regexp.MustCompile(`(?i)^.{4}([a-z]:|Volume\{[^/]+\}|UNC)/`)
)

// Check returns an error if this host would store path under another name, or not at all.
func Check(path string) error {
	volume, slashed := filepath.VolumeName(path), filepath.ToSlash(path)
	if volume != "" && devicePrefix.MatchString(slashed) && !deviceFolder.MatchString(slashed) {
		return fmt.Errorf("the file name %q is %w: it is the path of a device; use another name", path, hostfs.ErrForbiddenName)
	}
	return hostfs.CheckName(slashed[len(volume):])
}
