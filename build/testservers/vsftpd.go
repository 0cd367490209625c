package testservers

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// FTPServer is a vsftpd server whose anonymous user may change everything in Root.
type FTPServer struct {
	*FileServer
	CA string // PEM; verifies the server's certificate
}

// The settings of [VSFTPD] that require TLS, with session reuse on data connections.
const (
	ExplicitTLS = "ssl_enable=YES"
	ImplicitTLS = ExplicitTLS + "\nimplicit_ssl=YES"
)

// VSFTPD starts vsftpd. Lines of settings take precedence over the defaults.
func VSFTPD(t testing.TB, settings ...string) *FTPServer {
	t.Helper()
	greeting := "220"
	if slices.Contains(settings, ImplicitTLS) {
		greeting = ""
	}
	s := &FTPServer{FileServer: newFileServer(t, "vsftpd", "vsftpd", greeting)}
	issued := testkit.Issue(t, nil, testkit.Wanted{Subject: "vsftpd", Hosts: []string{s.Host}})
	s.User, s.CA = "anonymous", issued.Cert
	certificate, config := filepath.Join(s.dir, "server.pem"), filepath.Join(s.dir, "vsftpd.conf")
	writeFile(t, credential{}, certificate, issued.Cert+issued.PKCS)
	writeFile(t, credential{}, config, fmt.Sprintf(`listen=YES
listen_address=%s
listen_port=%d
background=NO
run_as_launching_user=YES
seccomp_sandbox=NO
isolate=NO
isolate_network=NO
max_per_ip=0
port_enable=NO
anonymous_enable=YES
anon_root=%s
anon_world_readable_only=NO
write_enable=YES
anon_upload_enable=YES
anon_mkdir_write_enable=YES
anon_other_write_enable=YES
allow_anon_ssl=YES
force_anon_logins_ssl=YES
force_anon_data_ssl=YES
require_ssl_reuse=YES
strict_ssl_read_eof=YES
rsa_cert_file=%s
%s
`, s.Host, s.Port, s.Root, certificate, strings.Join(settings, "\n")))
	s.args = []string{config}
	s.Start()
	return s
}
