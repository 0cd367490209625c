package testservers

import (
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// SMBServer is a standalone Samba server that shares Root with the user who runs the test.
type SMBServer struct {
	*FileServer
	Config string // path of smb.conf
}

// The shares of [Samba]. All of them require signing.
const (
	EncryptedShare = "files"
	SignedShare    = "signed"
	DFSShare       = "dfs" // links in Root that start with msdfs: are DFS links
)

// Samba starts smbd, which requires root. Lines of settings take precedence over the global defaults.
func Samba(t testing.TB, settings ...string) *SMBServer {
	t.Helper()
	s := &SMBServer{FileServer: newFileServer(t, "smbd", "samba", "")}
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	if os.Geteuid() != 0 {
		testkit.Missing(t, "smbd must run as root")
	}
	s.User, s.Password, s.Config = me.Username, "s3cret-Köln", filepath.Join(s.dir, "smb.conf")
	for _, name := range []string{"private dir", "lock directory", "state directory", "cache directory", "pid directory", "ncalrpc dir"} {
		settings = append(settings, name+" = "+s.dir)
	}
	writeFile(t, credential{}, s.Config, fmt.Sprintf(`[global]
server role = standalone server
interfaces = %s
bind interfaces only = yes
smb ports = %d
log file = %s/log
server signing = mandatory
load printers = no
disable spoolss = yes
read only = no
follow symlinks = no
%s
[files]
path = %[5]s
server smb encrypt = required
[signed]
path = %[5]s
[dfs]
path = %[5]s
msdfs root = yes
follow symlinks = yes
`, s.Host, s.Port, s.dir, strings.Join(settings, "\n"), s.Root))
	add := exec.CommandContext(t.Context(), Program(t, "smbpasswd", "samba"), "-c", s.Config, "-a", "-s", s.User)
	add.Stdin, add.Env = strings.NewReader(s.Password+"\n"+s.Password+"\n"), []string{"LC_ALL=C.UTF-8"}
	if out, err := add.CombinedOutput(); err != nil {
		t.Fatalf("smbpasswd: %v\n%s", err, out)
	}
	s.args = []string{"--foreground", "--debug-stdout", "--configfile", s.Config}
	s.Start()
	return s
}
