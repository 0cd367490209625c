package volume

import (
	"os"

	"golang.org/x/sys/windows"
)

// of describes the drive, mounted folder or share that contains an existing path.
func of(path string) (Volume, error) {
	mount := make([]uint16, len(path)+windows.MAX_PATH)
	name, err := windows.UTF16PtrFromString(path)
	if err == nil {
		err = windows.GetVolumePathName(name, &mount[0], uint32(len(mount)))
	}
	if err != nil {
		return Volume{}, &os.PathError{Op: "find the volume of", Path: path, Err: err}
	}
	v := Volume{Mount: windows.UTF16ToString(mount)}
	used, free := Space(path) // a directory can have its own quota
	if used+free == 0 {
		used, free = Space(v.Mount)
	}
	v.Free, v.Size = free, used+free
	var flags uint32
	var kind [windows.MAX_PATH + 1]uint16
	if windows.GetVolumeInformation(&mount[0], nil, 0, nil, nil, &flags, &kind[0], uint32(len(kind))) == nil {
		v.Kind, v.ReadOnly = windows.UTF16ToString(kind[:]), flags&windows.FILE_READ_ONLY_VOLUME != 0
	}
	if windows.GetDriveType(&mount[0]) == windows.DRIVE_REMOTE {
		v.Kind = "smb" // a share reports the file system of its server
	}
	return v, nil
}
