package winservice

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"unsafe"

	"golang.org/x/sys/windows"

	"signalbox.internal/odb/hostfs"
)

// accountSID identifies [Account] on every host, even before the service exists: Windows derives it
// from the SHA-1 hash of the service's name.
const accountSID = "S-1-5-80-2369261303-3693927298-2380447216-3014993204-1034707870"

const (
	deleteChild = 0x40 // FILE_DELETE_CHILD
	// replaceRights on a directory allow replacing it or one of its entries.
	replaceRights = windows.DELETE | deleteChild | windows.WRITE_DAC | windows.WRITE_OWNER | windows.GENERIC_ALL
	// writeRights also allow adding entries, or changing a file.
	writeRights = replaceRights | windows.FILE_WRITE_DATA | windows.FILE_APPEND_DATA | windows.GENERIC_WRITE
)

// The access control lists of new directories.
const (
	privateDir = "D:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)"                                       // SYSTEM and Administrators
	sharedDir  = privateDir + "(A;OICI;0x1200a9;;;BU)(A;OICI;0x1200a9;;;" + accountSID + ")" // Users and the service read and execute
)

// prepareDataDir creates or checks a data directory, and gives it to the service.
func prepareDataDir(dir string) error {
	if filepath.Dir(dir) == dir {
		return fmt.Errorf("%s is the root of a drive; choose a directory on it", dir)
	}
	if err := makeTrustedDir(dir, privateDir); err != nil {
		return err
	}
	account, err := windows.StringToSid(accountSID)
	if err != nil {
		return err
	}
	sd, err := readSecurity(dir)
	if err != nil {
		return err
	}
	if owner, _, err := sd.Owner(); err == nil && owner != nil && owner.Equals(account) {
		return nil // retain what administrators have granted since the first installation
	}
	if err := checkAccess(dir, writeRights); err != nil {
		return err
	}
	if err := hostfs.Grant(dir, account); err != nil {
		return err
	}
	return setOwner(dir, account)
}

// makeTrustedDir creates a directory if it is missing, and checks that other users cannot replace
// any directory above it. It creates each with its final list, so that they cannot add files first.
func makeTrustedDir(dir, list string) error {
	name, err := windows.UTF16PtrFromString(dir)
	if err != nil {
		return err
	}
	parent := filepath.Dir(dir)
	if parent == dir {
		if len(filepath.VolumeName(dir)) != len("C:") || windows.GetDriveType(name) == windows.DRIVE_REMOTE {
			return fmt.Errorf("%s is not a local drive", dir)
		}
		return nil
	}
	if err := makeTrustedDir(parent, sharedDir); err != nil {
		return err
	}
	if err := checkAccess(parent, replaceRights); err != nil {
		return err
	}
	sd, err := windows.SecurityDescriptorFromString(list)
	if err != nil {
		return err
	}
	created := windows.CreateDirectory(name, &windows.SecurityAttributes{Length: uint32(unsafe.Sizeof(windows.SecurityAttributes{})), SecurityDescriptor: sd})
	info, err := os.Lstat(dir)
	if err != nil {
		return fmt.Errorf("create %s: %w", dir, cmp.Or(created, err))
	}
	if info.Mode().Type() != fs.ModeDir {
		return fmt.Errorf("%s is a link or a file; specify the directory itself", dir)
	}
	return nil
}

func readSecurity(path string) (*windows.SECURITY_DESCRIPTOR, error) {
	sd, err := windows.GetNamedSecurityInfo(path, windows.SE_FILE_OBJECT, windows.OWNER_SECURITY_INFORMATION|windows.DACL_SECURITY_INFORMATION)
	if err == nil && sd == nil {
		err = errors.New("the file system has none; use NTFS")
	}
	if err != nil {
		return nil, fmt.Errorf("read the permissions of %s: %w", path, err)
	}
	return sd, nil
}

// checkAccess returns an error if an untrusted account owns a path or has one of the rights on it.
func checkAccess(path string, rights windows.ACCESS_MASK) error {
	if filepath.Dir(path) == path {
		rights &^= windows.DELETE // a drive's root cannot be renamed
	}
	sd, err := readSecurity(path)
	if err != nil {
		return err
	}
	user, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return err
	}
	account := untrusted(sd, rights, user.User.Sid.String())
	if account == "" {
		return nil
	}
	if sid, err := windows.StringToSid(account); err == nil {
		if name, _, _, err := sid.LookupAccount(""); err == nil {
			account = name
		}
	}
	return fmt.Errorf("%s can change %s, and could therefore run code as the service; choose another directory, or check its content and restrict its ownership and write access to administrators", account, path)
}

// untrusted returns the SID of an owner, or of a holder of one of the rights, that is neither
// privileged nor the installing user. It returns "" if there is none.
func untrusted(sd *windows.SECURITY_DESCRIPTOR, rights windows.ACCESS_MASK, user string) string {
	const (
		everyone         = "S-1-1-0"
		creatorOwner     = "S-1-3-0"
		ownerRights      = "S-1-3-4"
		system           = "S-1-5-18"
		administrators   = "S-1-5-32-544"
		trustedInstaller = "S-1-5-80-956008885-3418522649-1831038044-1853292631-2271478464"
	)
	trusted := []string{user, accountSID, creatorOwner, ownerRights, system, administrators, trustedInstaller}
	owner, _, _ := sd.Owner() // nil after an error
	list, _, _ := sd.DACL()   // likewise
	if owner == nil || list == nil {
		return everyone
	}
	if !slices.Contains(trusted, owner.String()) {
		return owner.String()
	}
	for i := range uint32(list.AceCount) {
		var entry *windows.ACCESS_ALLOWED_ACE
		if windows.GetAce(list, i, &entry) != nil {
			return everyone
		}
		if entry.Header.AceType == windows.ACCESS_DENIED_ACE_TYPE || entry.Header.AceFlags&windows.INHERIT_ONLY_ACE != 0 || entry.Mask&rights == 0 {
			continue
		}
		if sid := (*windows.SID)(unsafe.Pointer(&entry.SidStart)).String(); !slices.Contains(trusted, sid) {
			return cmp.Or(sid, everyone)
		}
	}
	return ""
}

// setOwner changes a directory's owner. Only the owner of a data directory runs its stored binaries.
func setOwner(dir string, owner *windows.SID) error {
	var token windows.Token
	if err := windows.OpenProcessToken(windows.CurrentProcess(), windows.TOKEN_ADJUST_PRIVILEGES, &token); err != nil {
		return err
	}
	defer token.Close() //nolint:errcheck // a handle
	// Administrators have the privilege to name another account as the owner, but it is disabled.
	restore := windows.Tokenprivileges{PrivilegeCount: 1, Privileges: [1]windows.LUIDAndAttributes{{Attributes: windows.SE_PRIVILEGE_ENABLED}}}
	err := windows.LookupPrivilegeValue(nil, windows.StringToUTF16Ptr("SeRestorePrivilege"), &restore.Privileges[0].Luid)
	if err == nil {
		err = windows.AdjustTokenPrivileges(token, false, &restore, 0, nil, nil)
	}
	if err == nil {
		err = windows.SetNamedSecurityInfo(dir, windows.SE_FILE_OBJECT, windows.OWNER_SECURITY_INFORMATION, owner, nil, nil, nil)
	}
	if err != nil {
		return fmt.Errorf("make %s the owner of %s: %w", Account, dir, err)
	}
	return nil
}
