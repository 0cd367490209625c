package testservers

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/pem"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
)

// OPCUA starts npm's node-opcua, and returns it with the SHA-256 of its certificate. It accepts
// anonymous users, and User with Password. opcua/server.mjs lists its variables.
func OPCUA(t testing.TB) (s *Server, fingerprint string) {
	t.Helper()
	node := Program(t, "node", "nodejs")
	script := npmScript(t, "opcua", "server.mjs")
	folder := t.TempDir()
	s = &Server{Host: "127.0.0.1", Port: testkit.Port(t), User: "operator", Password: "plant-s3cret", t: t, program: node, soft: syscall.SIGTERM, hard: syscall.SIGKILL}
	s.args = []string{script, strconv.Itoa(s.Port), folder}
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
