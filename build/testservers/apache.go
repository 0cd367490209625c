package testservers

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

const apacheModules = "/usr/lib/apache2/modules"

// WebServer is an Apache server with TLS. Its User and Password are valid for NTLM, which
// mod_auth_gssapi verifies with gss-ntlmssp.
type WebServer struct {
	*Server
	CA *testkit.Issued // of its certificate, and of the client certificates that it accepts
}

// Apache starts Apache with config in its only virtual host. It responds to any request for /public
// or /private with "ok", and with the headers X-User, X-Client (the certificate's name) and X-Protocol.
func Apache(t testing.TB, config string) *WebServer {
	t.Helper()
	program := Program(t, "apache2", "apache2-bin")
	for debian, file := range map[string]string{"libapache2-mod-auth-gssapi": apacheModules + "/mod_auth_gssapi.so", "gss-ntlmssp": "/usr/share/doc/gss-ntlmssp"} {
		if _, err := os.Stat(file); err != nil {
			missing(t, debian, err)
		}
	}
	creds := unprivileged(t, "nobody")
	s := &Server{Host: "127.0.0.1", Port: testkit.Port(t), User: `ACME\ann`, Password: "pässword-1", t: t, program: "/usr/bin/env", soft: syscall.SIGTERM, hard: syscall.SIGKILL, creds: creds}
	w, dir := &WebServer{Server: s, CA: testkit.Issue(t, nil, testkit.Wanted{CA: true, Subject: "web CA"})}, folder(t, creds)
	leaf := testkit.Issue(t, w.CA, testkit.Wanted{Subject: "web", Hosts: []string{s.Host}, RSA: true})
	for name, text := range map[string]string{
		"ca.pem": w.CA.Cert, "server.pem": leaf.Cert + leaf.PKCS, "users": "ACME:ann:" + s.Password + "\n", "public": "ok", "private": "ok",
		"httpd.conf": fmt.Sprintf(apacheConfig, dir, apacheModules, s.Address(), config),
	} {
		writeFile(t, creds, filepath.Join(dir, name), text)
	}
	s.args = []string{"NTLM_USER_FILE=" + filepath.Join(dir, "users"), program, "-X", "-f", filepath.Join(dir, "httpd.conf")}
	s.ready = func() error {
		conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(t.Context(), "tcp", s.Address())
		if err == nil {
			err = conn.Close()
		}
		return err
	}
	t.Cleanup(func() {
		s.Kill()
		if log, err := os.ReadFile(filepath.Join(dir, "error.log")); err == nil && t.Failed() {
			t.Logf("Apache's log:\n%s", log)
		}
	})
	s.Start()
	return w
}

const apacheConfig = `ServerRoot %[1]s
ServerName 127.0.0.1
DefaultRuntimeDir %[1]s
PidFile httpd.pid
ErrorLog error.log
DocumentRoot %[1]s
LoadModule mpm_event_module %[2]s/mod_mpm_event.so
LoadModule authn_core_module %[2]s/mod_authn_core.so
LoadModule authz_core_module %[2]s/mod_authz_core.so
LoadModule authz_user_module %[2]s/mod_authz_user.so
LoadModule auth_gssapi_module %[2]s/mod_auth_gssapi.so
LoadModule headers_module %[2]s/mod_headers.so
LoadModule http2_module %[2]s/mod_http2.so
LoadModule ssl_module %[2]s/mod_ssl.so
Listen %[3]s
KeepAliveTimeout 300
<VirtualHost %[3]s>
SSLEngine on
SSLCertificateFile server.pem
SSLCACertificateFile ca.pem
Header set Content-Type text/plain
Header set X-User "expr=%%{REMOTE_USER}"
Header set X-Client "expr=%%{SSL_CLIENT_S_DN_CN}"
Header set X-Protocol "expr=%%{SSL_PROTOCOL} %%{SERVER_PROTOCOL}"
%[4]s
</VirtualHost>
`
