//go:build !windows

package hostfs

import (
	"fmt"
	"os"
)

// RestrictNew does nothing on Unix, where the mode that a file is created with makes it private.
func RestrictNew(string) error { return nil }

// Exposure says why other users can access a file, and how to prevent that. Both texts are empty
// if the file is private.
func Exposure(path string) (problem, advice string, err error) {
	info, err := os.Stat(path)
	if err != nil || info.Mode().Perm()&0o077 == 0 {
		return "", "", err
	}
	return fmt.Sprintf("other users can read %s (%s)", path, info.Mode().Perm()), "chmod 600", nil
}
