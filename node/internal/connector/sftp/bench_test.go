//go:build linux

package sftp_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/sftp"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// capturing reveals the link that it opens.
type capturing struct {
	sftp.Connector
	system file.System
}

func (c *capturing) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	link, err := c.Connector.Open(spec, h)
	c.system, _ = link.(file.System)
	return link, err
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// memory returns a field of /proc/self/status in bytes.
func memory(t *testing.T, field string) (size int64) {
	t.Helper()
	status, err := os.ReadFile("/proc/self/status")
	check(t, err)
	_, rest, _ := strings.Cut(string(status), field+":")
	_, err = fmt.Sscan(rest, &size)
	check(t, err)
	return size << 10
}

// TestThroughput compares both directions with OpenSSH's sftp, from disk to disk and including the
// login. SIGNALBOX_TEST_SFTP_MB overrides the size of 1,000 MB.
func TestThroughput(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	size := int64(1000e6)
	if mb, err := strconv.ParseInt(os.Getenv("SIGNALBOX_TEST_SFTP_MB"), 10, 64); err == nil {
		size = mb * 1e6
	}
	s, dir := testservers.OpenSSH(t), t.TempDir()
	source, err := os.Create(filepath.Join(dir, "source"))
	check(t, err)
	defer func() { _ = source.Close() }()
	_, err = io.CopyN(source, rand.Reader, size)
	check(t, errors.Join(err, source.Sync()))
	local, uploaded := filepath.Join(dir, "copy"), filepath.Join(s.Root, "copy")

	compare := func(direction, command, target string, transfer func(file.System) error) {
		reference := exec.CommandContext(t.Context(), testservers.Program(t, "sftp", "openssh-client"), "-F", "none", "-b", "-", "-i", s.KeyFile, "-P", strconv.Itoa(s.Port),
			"-o", "IdentitiesOnly=yes", "-o", "StrictHostKeyChecking=accept-new", "-o", "UserKnownHostsFile="+filepath.Join(dir, "hosts"), s.User+"@"+s.Host)
		reference.Stdin = strings.NewReader(command)
		start := time.Now()
		if out, err := reference.CombinedOutput(); err != nil {
			t.Fatalf("sftp: %v\n%s", err, out)
		}
		theirs := time.Since(start)
		check(t, os.Remove(target))

		opened := new(capturing)
		b := connectortest.New(t, opened)
		b.Vault["KEY"] = s.Key
		b.Put(connectortest.Specs{"c": fmt.Sprintf(`{"type":"sftp","host":%q,"port":%d,"allow":["127.0.0.0/8"],"username":%q,"sftp":{"host_key":%q,"private_key":{"ref":"env:KEY"}}}`,
			s.Host, s.Port, s.User, s.Fingerprints["ed25519"])})
		debug.FreeOSMemory()
		check(t, os.WriteFile("/proc/self/clear_refs", []byte("5"), 0)) // resets VmHWM
		before := memory(t, "VmRSS")
		start = time.Now()
		check(t, transfer(opened.system))
		ours, growth := time.Since(start), memory(t, "VmHWM")-before
		if info, err := os.Stat(target); err != nil || info.Size() != size {
			t.Fatalf("the %s is incomplete: %v", direction, err)
		}
		t.Logf("%s: %.0f MB/s, OpenSSH %.0f MB/s; RSS grew by %d MB", direction, float64(size)/1e6/ours.Seconds(), float64(size)/1e6/theirs.Seconds(), growth/1e6)
		testkit.Within(t, direction, ours, theirs*10/7)
		if growth >= 50e6 {
			t.Errorf("the %s grew the RSS by %d MB, want less than 50", direction, growth/1e6)
		}
	}
	compare("upload", "put -f "+source.Name()+" copy", uploaded, func(s file.System) error { // both flush the file
		return s.Create(t.Context(), "copy", io.NewSectionReader(source, 0, size))
	})
	compare("download", "get copy "+local, local, func(s file.System) error {
		from, err := s.Open(t.Context(), "copy")
		check(t, err)
		to, err := os.Create(local)
		check(t, err)
		_, err = service.Copy(t.Context(), to, io.NewSectionReader(from, 0, size))
		return errors.Join(err, to.Close(), from.Close())
	})
}
