package folder

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"unsafe"

	"golang.org/x/sys/windows"
)

// fileRenameInformationEx is the information class that can replace a file that is being read.
const fileRenameInformationEx = 65

// renameInformation is FILE_RENAME_INFORMATION.
type renameInformation struct {
	flags     uint32
	directory windows.Handle
	nameBytes uint32
	name      [windows.MAX_PATH]uint16
}

func renameNoReplace(r *os.Root, from, to string) error { return rename(r, from, to, 0) }

func renameReplace(r *os.Root, from, to string) error {
	return rename(r, from, to, windows.FILE_RENAME_REPLACE_IF_EXISTS|windows.FILE_RENAME_POSIX_SEMANTICS)
}

// rename succeeds for only one of several callers that move the same file. Windows renames a
// handle, not a name, so with [os.Root.Rename] two nodes could both claim a file.
func rename(r *os.Root, from, to string, flags uint32) error {
	source, err := r.Open(path.Dir(from))
	if err != nil {
		return err
	}
	defer source.Close() //nolint:errcheck // only read
	target, err := r.Open(path.Dir(to))
	if err != nil {
		return err
	}
	defer target.Close() //nolint:errcheck // only read
	file, err := openForRename(source, path.Base(from))
	if err == nil {
		err = setName(file, target, path.Base(to), flags)
		_ = windows.CloseHandle(file)
	}
	if status, ok := errors.AsType[windows.NTStatus](err); ok {
		err = status.Errno()
	}
	if err != nil {
		return &fs.PathError{Op: "rename", Path: from, Err: err}
	}
	return nil
}

// openForRename returns a handle that prevents others from renaming or deleting the file.
func openForRename(dir *os.File, name string) (file windows.Handle, err error) {
	object := windows.OBJECT_ATTRIBUTES{RootDirectory: windows.Handle(dir.Fd()), Attributes: windows.OBJ_CASE_INSENSITIVE}
	object.Length = uint32(unsafe.Sizeof(object))
	if object.ObjectName, err = windows.NewNTUnicodeString(name); err != nil {
		return 0, err
	}
	err = windows.NtCreateFile(&file, windows.DELETE|windows.SYNCHRONIZE, &object, &windows.IO_STATUS_BLOCK{}, nil, 0,
		windows.FILE_SHARE_READ|windows.FILE_SHARE_WRITE, windows.FILE_OPEN,
		windows.FILE_OPEN_REPARSE_POINT|windows.FILE_OPEN_FOR_BACKUP_INTENT|windows.FILE_SYNCHRONOUS_IO_NONALERT, 0, 0)
	return file, err
}

func setName(file windows.Handle, dir *os.File, name string, flags uint32) error {
	text, err := windows.UTF16FromString(name)
	if err != nil {
		return err
	}
	info := renameInformation{flags: flags, directory: windows.Handle(dir.Fd()), nameBytes: 2 * uint32(len(text)-1)}
	if copy(info.name[:], text) < len(text) {
		return windows.ERROR_FILENAME_EXCED_RANGE
	}
	set := func(class uint32) error {
		return windows.NtSetInformationFile(file, &windows.IO_STATUS_BLOCK{}, (*byte)(unsafe.Pointer(&info)), uint32(unsafe.Sizeof(info)), class)
	}
	if flags != 0 && set(fileRenameInformationEx) == nil { // shares and FAT do not support it
		return nil
	}
	info.flags &= windows.FILE_RENAME_REPLACE_IF_EXISTS
	return set(windows.FileRenameInformation)
}
