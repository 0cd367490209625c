package diskspace

import "golang.org/x/sys/windows"

// Of returns the usage of the volume that contains a directory, or the zero value.
func Of(dir string) Usage {
	var free, total uint64
	path, err := windows.UTF16PtrFromString(dir)
	if err != nil || windows.GetDiskFreeSpaceEx(path, &free, &total, nil) != nil {
		return Usage{}
	}
	return Usage{Used: int64(total - free), Free: int64(free)} //nolint:gosec // no disk has 2^63 bytes
}
