package command

import "golang.org/x/sys/windows"

// checkOS looks for the functions that the SQLite driver needs for its write-ahead log. The version
// number would be wrong in a compatibility mode.
func checkOS() error {
	library := windows.NewLazySystemDLL("kernelbase.dll")
	for _, name := range []string{"VirtualAlloc2", "MapViewOfFile3", "UnmapViewOfFile2"} {
		if library.NewProc(name).Find() != nil {
			return Failf(ExitFailed, "a node requires Windows 10 version 1803, Windows Server 2019 or later; this Windows lacks %s", name).
				Trying("run the node on a newer host, and manage it from here with --url")
		}
	}
	return nil
}
