package testservers

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/pem"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
)

// OPCUA starts npm's node-opcua, and returns it with the SHA-256 of its certificate. It accepts
// anonymous users, and User with Password. opcua/server.mjs lists its variables.
func OPCUA(t testing.TB) (s *Server, fingerprint string) {
	t.Helper()
	node := Program(t, "node", "nodejs")
	root, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}").Output()
	if err != nil {
		t.Fatalf("find the repository: %v", err)
	}
	var output bytes.Buffer
	install := exec.CommandContext(t.Context(), filepath.Join(strings.TrimSpace(string(root)), "build", "testservers", "opcua", "install.sh"))
	install.Stderr = &output
	script, err := install.Output()
	if err != nil {
		testkit.Missing(t, "cannot install node-opcua from npm: %v\n%s", err, &output)
	}
	folder := t.TempDir()
	s = &Server{Host: "127.0.0.1", Port: testkit.Port(t), User: "operator", Password: "plant-s3cret", t: t, program: node, soft: syscall.SIGTERM, hard: syscall.SIGKILL}
	s.args = []string{strings.TrimSpace(string(script)), strconv.Itoa(s.Port), folder}
	s.ready = s.accepts
	t.Cleanup(s.Kill)
	s.Start()
	text, err := os.ReadFile(filepath.Join(folder, "own", "certs", "certificate.pem"))
	block, _ := pem.Decode(text)
	if block == nil {
		t.Fatalf("read the server's certificate: %v", err)
	}
	sum := sha256.Sum256(block.Bytes)
	return s, hex.EncodeToString(sum[:])
}
