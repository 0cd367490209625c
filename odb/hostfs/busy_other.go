//go:build !windows

package hostfs

// IsBusy is always false on Unix, where an open file can be renamed and deleted.
func IsBusy(error) bool { return false }
