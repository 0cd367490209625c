//go:build !windows

package folder

import "os"

func renameReplace(r *os.Root, from, to string) error { return r.Rename(from, to) }
