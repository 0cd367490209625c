package hostfs

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/windows"
)

const service = "S-1-5-80-1-2-3-4-5"

func descriptor(t *testing.T, text string) *windows.SECURITY_DESCRIPTOR {
	t.Helper()
	sd, err := windows.SecurityDescriptorFromString(text)
	check(t, err)
	return sd
}

// Wine does not store lists, so this test uses descriptors in memory.
func TestAccessLists(t *testing.T) {
	user, err := windows.GetCurrentProcessToken().GetTokenUser()
	check(t, err)
	me := user.User.Sid.String()
	for name, c := range map[string]struct {
		descriptor       string
		groups, retained []string
	}{
		"below a drive":   {"O:BAD:(A;OICIID;FA;;;BA)(A;OICIID;0x1200a9;;;BU)(A;ID;0x1301bf;;;AU)", []string{"S-1-5-32-545", "S-1-5-11"}, nil},
		"future content":  {"O:BAD:(A;OICIIO;GR;;;WD)(A;OICIIO;GA;;;CO)", []string{sidEveryone}, nil},
		"no list":         {"O:BA", []string{sidEveryone}, nil},
		"group as owner":  {"O:BUD:(A;;FA;;;SY)", nil, nil},
		"profile":         {"O:BAD:(D;;FA;;;AN)(A;;0x100020;;;WD)(A;;FA;;;" + me + ")", nil, nil},
		"granted service": {"O:BAD:(A;OICI;FA;;;" + service + ")", nil, []string{service}},
		"reading service": {"O:BAD:(A;OICI;FR;;;" + service + ")", nil, nil},
		"all services":    {"O:BAD:(A;OICI;FA;;;S-1-5-80-0)", []string{sidAllServices}, nil},
	} {
		list := summarize(descriptor(t, c.descriptor))
		if got, _ := list.groups(); !slices.Equal(got, c.groups) {
			t.Errorf("%s: admits %v, want %v", name, got, c.groups)
		}
		sd, err := list.private(true)
		check(t, err)
		want := append([]string{sidSystem, me, sidAdministrators}, c.retained...)
		if got := summarize(sd); !got.protected || !slices.Equal(got.allowed, want) || strings.Count(sd.String(), "OICI") != len(want) {
			t.Errorf("%s: becomes %v, want a protected, inheritable list of %v", name, sd, want)
		}
	}
}

func TestRestrictDirectory(t *testing.T) {
	account, err := windows.StringToSid(service)
	check(t, err)
	for name, c := range map[string]struct {
		restrict         func(string) error
		content, private bool
	}{
		"empty":        {RestrictNew, false, true},
		"with content": {RestrictNew, true, false},
		"granted":      {func(dir string) error { return Grant(dir, account) }, true, true},
	} {
		dir := t.TempDir()
		public, _, err := descriptor(t, "D:(A;OICI;FA;;;WD)").DACL()
		check(t, err)
		check(t, windows.SetNamedSecurityInfo(dir, windows.SE_FILE_OBJECT, windows.DACL_SECURITY_INFORMATION, nil, nil, public, nil))
		if c.content {
			check(t, os.WriteFile(filepath.Join(dir, "old"), nil, 0o600))
		}
		check(t, c.restrict(dir))
		check(t, os.WriteFile(filepath.Join(dir, "new"), nil, 0o600))
		problem, advice, err := Exposure(dir)
		if err != nil || (problem == "") != c.private || strings.Contains(advice, "/remove:g *"+sidEveryone) == c.private {
			t.Errorf("%s: got %q, %q, %v; want private: %v", name, problem, advice, err, c.private)
		}
	}
}
