package all_test

import (
	"bufio"
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/crypto/ssh"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/node/internal/connector/connectortest"
)

// loginServer serves one connection, and calls count before it responds to credentials.
type loginServer func(conn net.Conn, count func())

// textServer responds to lines by their first matching keyword. TAG stands for a line's first word.
func textServer(greeting, login, response string, others ...string) loginServer {
	return func(conn net.Conn, count func()) {
		_, _ = io.WriteString(conn, greeting)
		for lines := bufio.NewScanner(conn); lines.Scan(); {
			tag, _, _ := strings.Cut(lines.Text(), " ")
			if strings.Contains(lines.Text(), login) {
				count()
				_, _ = io.WriteString(conn, strings.Replace(response, "TAG", tag, 1)+"\r\n")
			}
			for i := 0; i < len(others); i += 2 {
				if strings.HasPrefix(lines.Text(), others[i]) {
					_, _ = io.WriteString(conn, others[i+1]+"\r\n")
				}
			}
		}
	}
}

// binaryServer responds to each read with the next response. The last one is about the login.
func binaryServer(responses ...string) loginServer {
	return func(conn net.Conn, count func()) {
		for i, response := range responses {
			if _, err := conn.Read(make([]byte, 4<<10)); err != nil {
				return
			}
			if i == len(responses)-1 {
				count()
			}
			if response == "" {
				return
			}
			_, _ = io.WriteString(conn, response)
		}
		_, _ = io.Copy(io.Discard, conn)
	}
}

func httpServer(status int, body string) loginServer {
	return func(conn net.Conn, count func()) {
		if _, err := http.ReadRequest(bufio.NewReader(conn)); err == nil {
			count()
			_, _ = fmt.Fprintf(conn, "HTTP/1.1 %d No\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s", status, len(body), body)
		}
	}
}

func sshServer(key ssh.Signer) loginServer {
	return func(conn net.Conn, count func()) {
		config := &ssh.ServerConfig{PasswordCallback: func(ssh.ConnMetadata, []byte) (*ssh.Permissions, error) {
			count()
			return nil, errors.New("wrong password")
		}}
		config.AddHostKey(key)
		_, _, _, _ = ssh.NewServerConn(conn, config)
	}
}

func sized(text string, extra int) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(len(text)+extra))) + text
}

type loginCase struct {
	spec  string // fields in addition to the address and the credentials
	serve loginServer
	busy  bool // the response is not about the credentials
}

func loginCases(key ssh.Signer) map[string]loginCase {
	ftp := func(response string) loginServer {
		return textServer("220 ready\r\n", "PASS", response, "USER", "331 password")
	}
	imap := func(response string) loginServer {
		return textServer("* OK [CAPABILITY IMAP4rev1] ready\r\n", "LOGIN", "TAG "+response)
	}
	smtp := func(response string) loginServer {
		return textServer("220 ready\r\n", "AUTH", response, "EHLO", "250-hello\r\n250 AUTH PLAIN", "*", "501 canceled", "QUIT", "221 bye")
	}
	ldap := func(result string) loginServer {
		return binaryServer("\x30\x0c\x02\x01\x01\x61\x07\x0a\x01" + result + "\x04\x00\x04\x00")
	}
	postgres := func(code string) loginServer {
		return binaryServer("E" + sized("SFATAL\x00C"+code+"\x00Mno\x00\x00", 4))
	}
	amqpStart := "\x01\x00\x00" + sized("\x00\x0a\x00\x0a\x00\x09"+sized("", 0)+sized("PLAIN", 0)+sized("en_US", 0), 0) + "\xce"
	const s3, database = `"type":"s3","s3":{"bucket":"files","path_style":true}`, `"type":"sql","driver":"postgres","database":"d","options":{"sslmode":"disable"}`
	return map[string]loginCase{
		"ftp":             {spec: `"type":"ftp"`, serve: ftp("530 Login incorrect.")},
		"ftp, user":       {spec: `"type":"ftp"`, serve: textServer("220 ready\r\n", "USER", "530 Permission denied.")},
		"ftp, busy":       {`"type":"ftp"`, ftp("530 Sorry, the maximum number of clients (1) for this user are already connected."), true},
		"sftp":            {spec: `"type":"sftp","sftp":{"host_key":"` + ssh.FingerprintSHA256(key.PublicKey()) + `"}`, serve: sshServer(key)},
		"imap":            {spec: `"type":"imap"`, serve: imap("NO LOGIN failed.")},
		"imap, busy":      {`"type":"imap"`, imap("NO [UNAVAILABLE] Temporary authentication failure."), true},
		"smtp":            {spec: `"type":"smtp"`, serve: smtp("535 5.7.8 Authentication failed")},
		"smtp, busy":      {`"type":"smtp"`, smtp("454 4.7.0 Temporary failure"), true},
		"ldap":            {spec: `"type":"ldap"`, serve: ldap("\x31")},
		"ldap, busy":      {`"type":"ldap"`, ldap("\x33"), true},
		"postgres":        {spec: database, serve: postgres("28P01")},
		"postgres, busy":  {database, postgres("53300"), true},
		"amqp":            {spec: `"type":"amqp"`, serve: binaryServer(amqpStart, "")},
		"mqtt 3":          {spec: `"type":"mqtt","mqtt":{"version":3}`, serve: binaryServer("\x20\x02\x00\x05")},
		"mqtt 5":          {spec: `"type":"mqtt","mqtt":{"version":5}`, serve: binaryServer("\x20\x03\x00\x86\x00")},
		"mqtt, busy":      {`"type":"mqtt","mqtt":{"version":5}`, binaryServer("\x20\x03\x00\x89\x00"), true},
		"redis":           {spec: `"type":"redis"`, serve: binaryServer("-WRONGPASS invalid username-password pair\r\n")},
		"redis, busy":     {`"type":"redis"`, binaryServer("-ERR max number of clients reached\r\n"), true},
		"s3":              {spec: s3, serve: httpServer(http.StatusForbidden, "<Error><Code>InvalidAccessKeyId</Code></Error>")},
		"websocket":       {serve: httpServer(http.StatusUnauthorized, "")},
		"websocket, busy": {serve: httpServer(http.StatusTooManyRequests, ""), busy: true},
	}
}

// open starts the server of a case, and defines the connection "c" to it.
func (c loginCase) open(t *testing.T) (*connectortest.Box, *atomic.Int64) {
	t.Helper()
	logins := new(atomic.Int64)
	address := connectortest.ServeConns(t, nil, func(conn net.Conn) { c.serve(conn, func() { logins.Add(1) }) })
	_, port, _ := net.SplitHostPort(address)
	spec := `"type":"websocket","url":"ws://` + address + `"`
	if c.spec != "" {
		spec = c.spec + `,"host":"127.0.0.1","username":"u","password":{"ref":"env:PASSWORD"},"port":` + port
		if !strings.Contains(spec, `"sql"`) && !strings.Contains(spec, `"sftp"`) {
			spec += `,"tls":{"mode":"none"}`
		}
	}
	b := connectortest.New(t, all.Connectors(all.Config{})...)
	b.Vault["PASSWORD"] = "first-secret"
	b.Put(connectortest.Specs{"c": `{"allow":["127.0.0.1"],` + spec + "}"})
	return b, logins
}

// Package kafka has the same test with its own server.
func TestRejectedLoginsAreDelayed(t *testing.T) {
	t.Parallel()
	key, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range loginCases(key) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b, logins := c.open(t)
			want := func(step string, n int64, err error) {
				t.Helper()
				if got := logins.Load(); got != n || err == nil || strings.Contains(err.Error(), "-secret") {
					t.Fatalf("after %s, the server has seen %d logins, want %d; the error is %v", step, got, n, err)
				}
			}
			_, err := b.Check(t.Context(), "c")
			want("the first check", 1, err)
			_, err = b.Check(t.Context(), "c")
			if c.busy {
				want("the second check", 2, err)
				return
			}
			if want("the second check", 1, err); !connector.IsLoginDelayed(err) {
				t.Errorf("the error is %v, want a delayed login", err)
			}
			if operation, args, ok := strings.Cut(operations[b.HealthOf("c").Type], " "); ok {
				failure := b.Refused(operation, `{"connection":"c",`+args+"}", "outgoing_failed", "the next login is delayed")
				want("an operation", 1, failure)
			}
			_, err = b.Ping(t.Context(), "c")
			want("a manual ping", 2, err)
			if c.spec != "" {
				b.Vault["PASSWORD"] = "second-secret"
				_, err = b.Check(t.Context(), "c")
				want("a change of the secret", 3, err)
			}
		})
	}
}

// operations has one operation and its arguments for each type.
var operations = map[string]string{
	"ftp": `file.list "path":"."`, "sftp": `file.list "path":"."`, "s3": `file.list "path":"."`, "sql": `sql.query "sql":"select 1"`,
	"smtp": `mail.send "from":"a@example.com","to":["b@example.com"],"subject":"s","text":"t"`, "ldap": `ldap.search "filter":"(uid=a)"`,
	"amqp": `amqp.publish "routing_key":"q","text":"t"`, "mqtt": `mqtt.publish "topic":"a","text":"t"`,
	"redis": `redis.command "command":"GET","args":["k"]`, "websocket": `websocket.send "text":"t"`,
}
