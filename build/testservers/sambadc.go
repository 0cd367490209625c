package testservers

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

const provisionTime = 10 * time.Minute

// SambaDC starts Samba as the domain controller of example.test, with only its LDAP service. It
// needs root, and a network namespace because its ports are fixed.
func SambaDC(t testing.TB) *Directory {
	t.Helper()
	samba, tool := Program(t, "samba", "samba-ad-dc"), Program(t, "samba-tool", "samba-ad-provision")
	s := &Server{
		Host: "127.0.0.1", Port: 389, User: "Administrator@example.test", Password: "Admin-s3cret", Database: "DC=example,DC=test",
		t: t, program: samba, soft: syscall.SIGTERM, hard: syscall.SIGKILL,
	}
	ca := testkit.Issue(t, nil, testkit.Wanted{CA: true, Subject: "domain CA"})
	leaf := testkit.Issue(t, ca, testkit.Wanted{Subject: "dc", Hosts: []string{s.Host}})
	dir := folder(t, credential{})
	conf := filepath.Join(dir, "smb.conf")
	for name, text := range map[string]string{"ca.pem": ca.Cert, "cert.pem": leaf.Cert, "key.pem": leaf.PKCS, "smb.conf": fmt.Sprintf(sambaDCConfig, dir)} {
		writeFile(t, credential{}, filepath.Join(dir, name), text)
	}
	ctx, cancel := context.WithTimeout(t.Context(), provisionTime)
	defer cancel()
	out, err := exec.CommandContext(ctx, tool, "domain", "provision", "--configfile="+conf, "--server-role=dc", "--realm=EXAMPLE.TEST", "--domain=EXAMPLE",
		"--host-name=dc", "--host-ip="+s.Host, "--dns-backend=NONE", "--adminpass="+s.Password).CombinedOutput()
	if err != nil {
		t.Fatalf("provision the domain: %v\n%s", err, out)
	}
	s.args = []string{"--interactive", "--model=single", "--configfile=" + conf}
	s.ready = func() error {
		conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(t.Context(), "tcp", s.Address())
		if err == nil {
			err = conn.Close()
		}
		return err
	}
	t.Cleanup(s.Kill)
	s.Start()
	return &Directory{Server: s, TLSPort: 636, CA: ca.Cert}
}

const sambaDCConfig = `[global]
server role = active directory domain controller
realm = EXAMPLE.TEST
workgroup = EXAMPLE
netbios name = DC
server services = ldap
interfaces = 127.0.0.1
bind interfaces only = yes
private dir = %[1]s/private
binddns dir = %[1]s/binddns
lock directory = %[1]s/lock
state directory = %[1]s/state
cache directory = %[1]s/cache
pid directory = %[1]s/run
ncalrpc dir = %[1]s/run/ncalrpc
winbindd socket directory = %[1]s/run/winbindd
log file = %[1]s/log
vfs objects = dfs_samba4 acl_xattr xattr_tdb
xattr_tdb:file = %[1]s/xattr.tdb
tls cafile = %[1]s/ca.pem
tls certfile = %[1]s/cert.pem
tls keyfile = %[1]s/key.pem
[sysvol]
path = %[1]s/state/sysvol
read only = no
[netlogon]
path = %[1]s/state/sysvol/example.test/scripts
read only = no
`
