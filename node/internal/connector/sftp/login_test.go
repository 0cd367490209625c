package sftp_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"

	library "github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/sftp"
)

const password = "pass word/ü"

// connect defines the connection "c". settings and more are fields, each after a comma.
func connect(t *testing.T, address, user, settings, more string) *connectortest.Box {
	t.Helper()
	host, port, _ := net.SplitHostPort(address)
	b := connectortest.New(t, sftp.Connector{})
	b.Put(connectortest.Specs{"c": fmt.Sprintf(`{"type":"sftp","host":%q,"port":%s,"allow":["127.0.0.0/8"],"username":%q,"sftp":{"folder":"."%s}%s}`,
		host, port, user, settings, more)})
	return b
}

func wantPing(t *testing.T, b *connectortest.Box, parts ...string) {
	t.Helper()
	_, err := b.Ping(t.Context(), "c")
	if (err == nil) != (len(parts) == 0) {
		t.Fatalf("ping: %v, want %q", err, parts)
	}
	for _, part := range parts {
		if !strings.Contains(err.Error(), part) || strings.Contains(err.Error()+b.Log.String(), password) {
			t.Errorf("ping: %v, want %q and no password", err, part)
		}
	}
}

func withKey(t *testing.T, s *testservers.SFTPServer, settings string) *connectortest.Box {
	t.Helper()
	b := connect(t, s.Address(), s.User, `,"private_key":{"ref":"env:KEY"}`+settings, "")
	b.Vault["KEY"] = s.Key
	return b
}

func TestHostKeysAndPrivateKeys(t *testing.T) {
	t.Parallel()
	s := testservers.OpenSSH(t)
	first, second := s.Fingerprints["ed25519"], s.Fingerprints["ecdsa"]
	wantPing(t, withKey(t, s, ""), "login failed", "unknown host key "+first, "sftp.host_key")
	_, unknown := withKey(t, s, "").Ping(t.Context(), "c")
	if cause := connector.Classify(unknown); !cause.Is("sftp_host_key_unknown") || !strings.HasPrefix(cause.Params["key"], first) {
		t.Errorf("the cause of an unknown host key: %+v", cause)
	}
	wantPing(t, withKey(t, s, `,"host_key":"SHA256:old"`), "has changed", first, second, "sftp.host_key")
	wantPing(t, withKey(t, s, `,"host_key":"SHA256:old, `+second+`="`))

	key, err := ssh.ParseRawPrivateKey([]byte(s.Key))
	if err != nil {
		t.Fatal(err)
	}
	encrypted, err := ssh.MarshalPrivateKeyWithPassphrase(key, "", []byte(password))
	if err != nil {
		t.Fatal(err)
	}
	pkcs8 := func(options ...string) string {
		plain, err := x509.MarshalPKCS8PrivateKey(*key.(*ed25519.PrivateKey))
		if err != nil {
			t.Fatal(err)
		}
		openssl := exec.CommandContext(t.Context(), testservers.Program(t, "openssl", "openssl"), append([]string{"pkcs8", "-topk8", "-passout", "pass:" + password}, options...)...)
		openssl.Stdin = strings.NewReader(testkit.Block("PRIVATE KEY", plain))
		out, err := openssl.Output()
		if err != nil {
			t.Fatal(err)
		}
		return string(out)
	}
	const passphrase = `,"passphrase":{"ref":"env:PHRASE"}`
	for _, c := range []struct {
		key, settings, passphrase string
		want                      []string
	}{
		{key: "\uFEFF" + strings.ReplaceAll(s.Key, "\n", "\r\n")},
		{key: strings.ReplaceAll(s.Key, "\n", "")},
		{key: strings.ReplaceAll(s.Key, "\n", "\n    ")},
		{strings.ReplaceAll(string(pem.EncodeToMemory(encrypted)), "\n", " "), passphrase, password, nil},
		{string(pem.EncodeToMemory(encrypted)), passphrase, password, nil},
		{string(pem.EncodeToMemory(encrypted)), passphrase, "wrong", []string{"does not decrypt"}},
		{key: string(pem.EncodeToMemory(encrypted)), want: []string{"set sftp.passphrase"}},
		{pkcs8("-v2", "aes-128-cbc"), passphrase, password, nil}, // as ssh-keygen -m PKCS8
		{pkcs8("-v2", "aes-256-cbc", "-v2prf", "hmacWithSHA512"), passphrase, password, nil},
		{pkcs8("-v2", "des3", "-v2prf", "hmacWithSHA1"), passphrase, password, nil},
		{pkcs8(), passphrase, "wrong", []string{"does not decrypt"}},
		{pkcs8("-scrypt"), passphrase, password, []string{"convert it with openssl"}},
		{key: pkcs8(), want: []string{"set sftp.passphrase"}},
		{key: "PuTTY-User-Key-File-3: ssh-ed25519", want: []string{"puttygen"}},
		{key: "…", want: []string{"not a private key"}},
	} {
		b := withKey(t, s, `,"host_key":"`+first+`"`+c.settings)
		b.Vault["KEY"], b.Vault["PHRASE"] = c.key, c.passphrase
		wantPing(t, b, c.want...)
	}
}

func TestLegacyAlgorithms(t *testing.T) {
	t.Parallel()
	s := testservers.OpenSSH(t, "Ciphers aes128-cbc", "KexAlgorithms diffie-hellman-group14-sha1")
	hostKey := `,"host_key":"` + s.Fingerprints["ed25519"] + `"`
	wantPing(t, withKey(t, s, hostKey), "set sftp.legacy=true")
	wantPing(t, withKey(t, s, hostKey+`,"legacy":true`))
	wantPing(t, withKey(t, testservers.OpenSSH(t, "Ciphers aes256-cbc"), `,"legacy":true`), "aes256-cbc is not supported")
}

// serve starts an SFTP server in this process, and connects to it with the password.
func serve(t *testing.T, config *ssh.ServerConfig, hostKey any, handlers library.Handlers) *connectortest.Box {
	t.Helper()
	signer, err := ssh.NewSignerFromKey(hostKey)
	if err != nil {
		t.Fatal(err)
	}
	config.AddHostKey(signer)
	address := connectortest.ServeConns(t, nil, func(conn net.Conn) {
		_, channels, requests, err := ssh.NewServerConn(conn, config)
		if err != nil {
			return
		}
		go ssh.DiscardRequests(requests)
		for opening := range channels {
			if channel, requests, err := opening.Accept(); err == nil {
				if r := <-requests; r != nil && r.Reply(true, nil) == nil {
					_ = library.NewRequestServer(channel, handlers).Serve()
				}
			}
		}
	})
	b := connect(t, address, "orders", `,"host_key":"`+ssh.FingerprintSHA256(signer.PublicKey())+`"`, `,"password":{"ref":"env:PASSWORD"}`)
	b.Vault["PASSWORD"] = password
	return b
}

func verify(given string) (*ssh.Permissions, error) {
	if given != password {
		return nil, errors.New("wrong password")
	}
	return &ssh.Permissions{}, nil
}

// OpenSSH verifies passwords against the system's users, so these logins use another server.
func TestPasswords(t *testing.T) {
	t.Parallel()
	hostKey, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	for name, config := range map[string]*ssh.ServerConfig{
		"password": {PasswordCallback: func(_ ssh.ConnMetadata, given []byte) (*ssh.Permissions, error) { return verify(string(given)) }},
		"keyboard-interactive": {KeyboardInteractiveCallback: func(_ ssh.ConnMetadata, ask ssh.KeyboardInteractiveChallenge) (*ssh.Permissions, error) {
			answers, err := ask("", "", []string{"Department:", "Password:"}, []bool{true, false})
			if err != nil {
				return nil, err
			}
			return verify(answers[0] + answers[1])
		}},
	} {
		t.Run(name, func(t *testing.T) {
			b := serve(t, config, hostKey, library.InMemHandler())
			b.Vault["PASSWORD"] = password + "!"
			wantPing(t, b, "login failed", "check username, password")
			b.Vault["PASSWORD"] = password
			wantPing(t, b)
		})
	}
}

// listing responds to every listing with its names, which repeat if it is endless.
type listing struct {
	library.FileLister
	names   []string
	endless bool
}

type named struct {
	fs.FileInfo
	name string
}

func (n named) Name() string { return n.name }

func (l listing) Filelist(r *library.Request) (library.ListerAt, error) {
	if r.Method == "List" {
		return l, nil
	}
	return l.FileLister.Filelist(r)
}

func (l listing) ListAt(page []fs.FileInfo, offset int64) (int, error) {
	if offset > 0 && !l.endless {
		return 0, io.EOF
	}
	info, err := fstest.MapFS{"f": {}}.Stat("f")
	for i, name := range l.names {
		page[i] = named{info, name}
	}
	return len(l.names), err
}

func serveListing(t *testing.T, l listing) *connectortest.Box {
	t.Helper()
	handlers := library.InMemHandler()
	l.FileLister = handlers.FileList
	handlers.FileList = l
	return serve(t, &ssh.ServerConfig{NoClientAuth: true}, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), handlers)
}

func TestListedNamesStayInTheFolder(t *testing.T) {
	t.Parallel()
	got := serveListing(t, listing{names: []string{"..", "a/..", "/", "", `..\up`, "nul\x00", "../../ok"}}).Must("file.list", `{"connection":"c"}`)
	if !strings.HasPrefix(got, `[{"name":"ok","path":"ok"`) || strings.Count(got, `"name"`) != 1 {
		t.Errorf("the listing is %s", got)
	}
}

func TestEndlessListing(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	b := serveListing(t, listing{names: []string{strings.Repeat("n", 100_000)}, endless: true})
	b.Refused("file.list", `{"connection":"c"}`, "file_failed", "the listing exceeds")
	wantPing(t, b)
}

func TestPasswordIsDeniedWithoutAPrompt(t *testing.T) {
	t.Parallel()
	config := &ssh.ServerConfig{KeyboardInteractiveCallback: func(ssh.ConnMetadata, ssh.KeyboardInteractiveChallenge) (*ssh.Permissions, error) {
		return nil, ssh.ErrNoAuth
	}}
	b := serve(t, config, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), library.InMemHandler())
	wantPing(t, b, "login failed: the server rejected the credentials", "sftp.private_key")
}
