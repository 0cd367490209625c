//go:build !windows

package hostfs

func isBusy(error) bool { return false }
