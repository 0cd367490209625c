package testservers

import (
	"fmt"
	"net"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// Directory is an OpenLDAP server. Its User is the root DN, and its Database is the suffix.
type Directory struct {
	*Server
	TLSPort int    // for LDAPS; Port supports StartTLS
	CA      string // PEM certificate of its CA
}

// Slapd starts OpenLDAP with the entries dc=example,dc=com and ou=people below it, and those in
// ldif. config is added to the configuration of its database.
func Slapd(t testing.TB, config, ldif string) *Directory {
	t.Helper()
	slapd, slapadd := Program(t, "slapd", "slapd"), Program(t, "slapadd", "slapd")
	s := &Server{
		Host: "127.0.0.1", Port: testkit.Port(t), User: "cn=admin,dc=example,dc=com", Password: "admin-s3cret", Database: "dc=example,dc=com",
		t: t, program: slapd, soft: syscall.SIGTERM, hard: syscall.SIGKILL,
	}
	ca := testkit.Issue(t, nil, testkit.Wanted{CA: true, Subject: "directory CA"})
	leaf := testkit.Issue(t, ca, testkit.Wanted{Subject: "directory", Hosts: []string{s.Host}})
	d, dir := &Directory{Server: s, TLSPort: testkit.Port(t), CA: ca.Cert}, folder(t, credential{})
	for name, text := range map[string]string{
		"cert.pem": leaf.Cert, "key.pem": leaf.PKCS, "entries.ldif": slapdEntries + ldif,
		"slapd.conf": fmt.Sprintf(slapdConfig, dir, s.Database, s.User, s.Password, config),
	} {
		writeFile(t, credential{}, filepath.Join(dir, name), text)
	}
	setup(t, credential{}, dir, slapadd, "-q", "-f", "slapd.conf", "-l", "entries.ldif")
	s.args = []string{"-d", "0", "-f", filepath.Join(dir, "slapd.conf"), "-h", fmt.Sprintf("ldap://%s ldaps://%s:%d", s.Address(), s.Host, d.TLSPort)}
	s.ready = func() error {
		conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(t.Context(), "tcp", s.Address())
		if err == nil {
			err = conn.Close()
		}
		return err
	}
	t.Cleanup(s.Kill)
	s.Start()
	return d
}

const slapdConfig = `include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
TLSCertificateFile %[1]s/cert.pem
TLSCertificateKeyFile %[1]s/key.pem
database mdb
directory %[1]s
dbnosync
suffix %[2]q
rootdn %[3]q
rootpw %[4]s
%[5]s
`

const slapdEntries = `dn: dc=example,dc=com
objectClass: domain
dc: example

dn: ou=people,dc=example,dc=com
objectClass: organizationalUnit
ou: people

`
