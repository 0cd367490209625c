package cli_test

import (
	"crypto/tls"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/build/testservers/tdswire"
	"signalbox.internal/node/nodetest"
)

func TestSQLSourcesGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	followConnectionGuide(t, "../reference/sql-channels.md")
}

func TestSQLServerGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	cert := testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"127.0.0.1"}, CA: true})
	server := tdswire.Start(t, tdswire.Config{TLS: &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert.Leaf.Raw}, PrivateKey: cert.Key}}}})
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, []byte(cert.Cert), 0o600); err != nil {
		t.Fatal(err)
	}
	followConnectionGuide(t, "../reference/connections/sql-server.md", "host=db.corp.example", fmt.Sprint("host=127.0.0.1 port=", server.Port), "10.20.0.0/16", "127.0.0.1", "corp-ca.pem", ca)
}

func TestRedisGuide(t *testing.T) {
	t.Parallel()
	followConnectionGuide(t, "../reference/connections/redis.md", "port: 6379", fmt.Sprint("port: ", testservers.Redis(t).Port))
}

func TestLDAPGuide(t *testing.T) {
	t.Parallel()
	s := testservers.Slapd(t, "", "")
	followConnectionGuide(t, "../reference/connections/ldap.md", "port=389", fmt.Sprint("port=", s.Port), "$LDAP_PASSWORD", s.Password)
}

func TestHL7Guide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "mllp_send")
	port := fmt.Sprint(testkit.Port(t))
	listening := "until (: </dev/tcp/127.0.0.1/" + port + ") 2>/dev/null || ((SECONDS > 60)); do sleep 0.05; done\n"
	listed := "until signalbox messages --unresolved | grep -q adt || ((SECONDS > 120)); do sleep 0.05; done\n"
	followConnectionGuide(t, "../reference/connections/tcp.md", "2575", port, "mllp_send", listening+"mllp_send", "signalbox messages", listed+"signalbox messages")
}

func TestReadingsGuide(t *testing.T) {
	t.Parallel()
	followConnectionGuide(t, "../reference/readings.md", "port: 5020", fmt.Sprint("port: ", testservers.Modbus(t).Port), "grep °C;", "grep °C || ((SECONDS > 60));")
}

func TestModbusGuide(t *testing.T) {
	t.Parallel()
	followConnectionGuide(t, "../reference/connections/modbus.md", "port=5020", fmt.Sprint("port=", testservers.Modbus(t).Port))
}

func TestOPCUAGuide(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	// Not parallel: beside the build of TestServicesInGo, the server can take over a minute to start.
	server, fingerprint := testservers.OPCUA(t)
	followConnectionGuide(t, "../reference/connections/opcua.md", "port=4840", fmt.Sprint("port=", server.Port), "$FINGERPRINT", fingerprint)
}

// followConnectionGuide runs the commands of a guide against a new node and compares their output
// with the guide's. replacements adapt the commands to the test's servers, as old and new strings.
func followConnectionGuide(t *testing.T, name string, replacements ...string) {
	t.Helper()
	needPrograms(t, "bash")
	binary, err := exec.LookPath("signalbox") // provided by testscript
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	nodetest.Up(t, binary, filepath.Join(dir, "signalbox-data"))
	wantGuideOutput(t, name, typed(t, dir, strings.NewReplacer(replacements...).Replace(guideBlocks(t, name, "sh"))))
}

// wantGuideOutput checks that out has the lines of a guide's output blocks, in order.
func wantGuideOutput(t *testing.T, name, out string) {
	t.Helper()
	rest := out
	for line := range strings.Lines(guideBlocks(t, name, "")) {
		want := strings.TrimSpace(line)
		at := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*")).FindStringIndex(rest)
		if at == nil {
			t.Fatalf("%s: the output lacks %s, or has it out of order:\n%s", name, want, out)
		}
		rest = rest[at[1]:]
	}
}
