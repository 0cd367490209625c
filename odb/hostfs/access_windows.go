package hostfs

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unsafe"

	"golang.org/x/sys/windows"
)

// Well-known security identifiers (SIDs).
const (
	sidEveryone       = "S-1-1-0"
	sidSystem         = "S-1-5-18"
	sidAdministrators = "S-1-5-32-544"
	sidAllServices    = "S-1-5-80-0"
	sidCreatorOwner   = "S-1-3-0"
	sidOwnerRights    = "S-1-3-4"

	servicePrefix = "S-1-5-80-"
	sandboxPrefix = "S-1-15-" // a sandboxed app also needs its user's permission
)

// harmlessRights allow neither reading nor changing any content.
const harmlessRights = windows.SYNCHRONIZE | windows.READ_CONTROL | windows.FILE_READ_ATTRIBUTES | windows.FILE_READ_EA | windows.FILE_TRAVERSE

// RestrictNew makes an empty directory or file private, including what is later created in it. It
// then admits its owner, the current user, SYSTEM, Administrators and the services of [Grant].
//
// It does not change a path that has content, because other programs may depend on that, or one
// whose list this user or the file system cannot change. [Exposure] reports these cases.
func RestrictNew(path string) error {
	info, err := os.Stat(path)
	if err != nil || !isEmpty(path, info) {
		return err
	}
	list, err := readAccess(path)
	if err == nil && !list.inheritsPrivacy(path, info.IsDir()) {
		err = list.restrict(path, info.IsDir())
	}
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) || errors.Is(err, windows.ERROR_INVALID_FUNCTION) {
		return nil
	}
	return err
}

func isEmpty(path string, info fs.FileInfo) bool {
	if !info.IsDir() {
		return info.Size() == 0
	}
	entries, err := os.ReadDir(path)
	return err == nil && len(entries) == 0
}

// Grant makes a directory and its content private as [RestrictNew] does, and gives a service's
// virtual account full control. It does not follow links inside the directory.
func Grant(dir string, account *windows.SID) error {
	root := dir + `\` // dir itself may be a link
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() && !entry.Type().IsRegular() {
			return err
		}
		list, err := readAccess(path)
		if err != nil || path != root && !list.protected { // it inherits the new list
			return err
		}
		return list.restrict(path, entry.IsDir(), account.String())
	})
}

// Exposure says which groups other than Administrators can access a directory, or a file or its
// directory, and how to prevent that. Both texts are empty if there are none.
func Exposure(path string) (problem, advice string, err error) {
	paths := []string{path}
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		paths = []string{filepath.Dir(path), path}
	}
	for _, path := range paths {
		list, err := readAccess(path)
		if err != nil {
			return "", "", err
		}
		if sids, names := list.groups(); len(sids) > 0 {
			return fmt.Sprintf("other users can access %s (%s)", path, strings.Join(names, ", ")),
				fmt.Sprintf(`give the node's account full control, then run icacls "%s" /inheritance:d and icacls "%[1]s" /remove:g *%s`, path, strings.Join(sids, " *")), nil
		}
	}
	return "", "", nil
}

// accessList summarizes a security descriptor. Accounts are SIDs in text form.
type accessList struct {
	owner     string   // empty if there is none
	allowed   []string // accounts that can read or change the object or its future content
	services  []string // the virtual accounts among them that can write
	protected bool     // it inherits nothing
}

func readAccess(path string) (accessList, error) {
	sd, err := windows.GetNamedSecurityInfo(path, windows.SE_FILE_OBJECT, windows.OWNER_SECURITY_INFORMATION|windows.DACL_SECURITY_INFORMATION)
	if err != nil {
		return accessList{}, &fs.PathError{Op: "read the access control list of", Path: path, Err: err}
	}
	return summarize(sd), nil
}

func summarize(sd *windows.SECURITY_DESCRIPTOR) accessList {
	unrestricted := accessList{allowed: []string{sidEveryone}}
	if sd == nil {
		return unrestricted
	}
	acl, _, err := sd.DACL()
	if err != nil || acl == nil {
		return unrestricted
	}
	control, _, err := sd.Control()
	list := accessList{protected: err == nil && control&windows.SE_DACL_PROTECTED != 0}
	if owner, _, err := sd.Owner(); err == nil && owner != nil {
		list.owner = owner.String()
	}
	for i := range uint32(acl.AceCount) {
		var ace *windows.ACCESS_ALLOWED_ACE
		if windows.GetAce(acl, i, &ace) != nil {
			return unrestricted
		}
		if ace.Header.AceType != windows.ACCESS_ALLOWED_ACE_TYPE || ace.Mask&^harmlessRights == 0 {
			continue
		}
		sid := (*windows.SID)(unsafe.Pointer(&ace.SidStart)).String()
		list.allowed = append(list.allowed, sid)
		if isService(sid) && ace.Mask&(windows.FILE_WRITE_DATA|windows.GENERIC_WRITE|windows.GENERIC_ALL) != 0 {
			list.services = append(list.services, sid)
		}
	}
	return list
}

func isService(sid string) bool {
	return strings.HasPrefix(sid, servicePrefix) && sid != sidAllServices
}

// groups returns the unprivileged groups and the unknown accounts that the list admits. It omits
// single users: a service cannot tell which of them created its directory.
func (l accessList) groups() (sids, names []string) {
	trusted := []string{sidSystem, sidAdministrators, sidCreatorOwner, sidOwnerRights}
	for _, sid := range l.allowed {
		if slices.Contains(trusted, sid) || slices.Contains(sids, sid) || isService(sid) || strings.HasPrefix(sid, sandboxPrefix) {
			continue
		}
		if name, user := lookUp(sid); !user {
			sids, names = append(sids, sid), append(names, name)
		}
	}
	return sids, names
}

// lookUp returns the name of an account, or its SID if it has none.
func lookUp(account string) (name string, user bool) {
	sid, err := windows.StringToSid(account)
	if err != nil {
		return account, false
	}
	name, _, kind, err := sid.LookupAccount("")
	if err != nil {
		return account, false
	}
	return name, kind == windows.SidTypeUser
}

// inheritsPrivacy reports whether path is in a private directory. It then needs no list of its
// own, which would hide later changes to that directory's list.
func (l accessList) inheritsPrivacy(path string, dir bool) bool {
	if groups, _ := l.groups(); len(groups) > 0 {
		return false
	}
	parent, err := readAccess(filepath.Join(path, ".."))
	return !dir || err == nil && parent.protected
}

// private returns the descriptor that replaces l.
func (l accessList) private(dir bool, more ...string) (*windows.SECURITY_DESCRIPTOR, error) {
	user, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return nil, err
	}
	accounts := slices.Concat([]string{sidSystem, sidAdministrators, user.User.Sid.String()}, l.services, more)
	if _, single := lookUp(l.owner); single {
		accounts = append(accounts, l.owner)
	}
	slices.Sort(accounts)
	entry := "(A;;FA;;;" // allow full control
	if dir {
		entry = "(A;OICI;FA;;;" // inherited by files and directories
	}
	return windows.SecurityDescriptorFromString("D:P" + entry + strings.Join(slices.Compact(accounts), ")"+entry) + ")")
}

func (l accessList) restrict(path string, dir bool, more ...string) error {
	var acl *windows.ACL
	sd, err := l.private(dir, more...)
	if err == nil {
		acl, _, err = sd.DACL()
	}
	if err == nil {
		err = windows.SetNamedSecurityInfo(path, windows.SE_FILE_OBJECT, windows.DACL_SECURITY_INFORMATION|windows.PROTECTED_DACL_SECURITY_INFORMATION, nil, nil, acl, nil)
	}
	if err == nil {
		err = ensureProtected(path, sd)
	}
	if err != nil {
		return &fs.PathError{Op: "set the access control list of", Path: path, Err: err}
	}
	return nil
}

// ensureProtected writes a descriptor directly if the system has ignored the request to stop
// inheriting, as Wine does.
func ensureProtected(path string, sd *windows.SECURITY_DESCRIPTOR) error {
	if list, err := readAccess(path); err != nil || list.protected {
		return err
	}
	name, err := windows.UTF16PtrFromString(path)
	if err != nil {
		return err
	}
	file, err := windows.CreateFile(name, windows.READ_CONTROL|windows.WRITE_DAC, windows.FILE_SHARE_READ|windows.FILE_SHARE_WRITE|windows.FILE_SHARE_DELETE,
		nil, windows.OPEN_EXISTING, windows.FILE_FLAG_BACKUP_SEMANTICS, 0)
	if err != nil {
		return err
	}
	return errors.Join(windows.SetKernelObjectSecurity(file, windows.DACL_SECURITY_INFORMATION, sd), windows.CloseHandle(file))
}
