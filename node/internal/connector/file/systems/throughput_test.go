//go:build linux

package systems_test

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
	"signalbox.internal/node/service"
)

// memory returns a field of /proc/self/status in bytes.
func (s *site) memory(field string) (size int64) {
	s.t.Helper()
	status, err := os.ReadFile("/proc/self/status")
	s.check(err)
	_, rest, _ := strings.Cut(string(status), field+":")
	_, err = fmt.Sscan(rest, &size)
	s.check(err)
	return size << 10
}

// TestThroughput compares both directions with OpenSSH's sftp and Samba's smbclient, from disk to
// disk and including the login. SIGNALBOX_TEST_TRANSFER_MB overrides the size of 1,000 MB.
func TestThroughput(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	t.Run("sftp", func(t *testing.T) {
		server := testservers.OpenSSH(t)
		s, hosts := sftpServer(server).site(t), filepath.Join(t.TempDir(), "hosts")
		compareThroughput(t, s, nil, "put -f", func(command string) *exec.Cmd { // both flush the file
			client := exec.CommandContext(t.Context(), testservers.Program(t, "sftp", "openssh-client"), "-F", "none", "-b", "-", "-i", server.KeyFile, "-P", strconv.Itoa(s.port),
				"-o", "IdentitiesOnly=yes", "-o", "StrictHostKeyChecking=accept-new", "-o", "UserKnownHostsFile="+hosts, server.User+"@"+server.Host+":"+s.folder)
			client.Stdin = strings.NewReader(command)
			return client
		})
	})
	for name, share := range map[string]string{"smb-signed": testservers.SignedShare, "smb-encrypted": testservers.EncryptedShare} {
		t.Run(name, func(t *testing.T) {
			server := testservers.Samba(t)
			s := smbServer(server).site(t)
			compareThroughput(t, s, spec{"smb": spec{"share": share, "folder": s.folder}}, "put", func(command string) *exec.Cmd {
				client := exec.CommandContext(t.Context(), testservers.Program(t, "smbclient", "smbclient"), "//"+server.Host+"/"+share,
					"-s", server.Config, "-p", strconv.Itoa(s.port), "-U", server.User, "-D", s.folder, "-c", command)
				client.Env = []string{"LC_ALL=C.UTF-8", "PASSWD=" + server.Password}
				return client
			})
		})
	}
}

// compareThroughput uploads and downloads a file, each first with the reference client.
func compareThroughput(t *testing.T, s *site, settings spec, put string, reference func(command string) *exec.Cmd) {
	size := int64(1000e6)
	if mb, err := strconv.ParseInt(os.Getenv("SIGNALBOX_TEST_TRANSFER_MB"), 10, 64); err == nil {
		size = mb * 1e6
	}
	dir := t.TempDir()
	source, err := os.Create(filepath.Join(dir, "source"))
	s.check(err)
	defer func() { _ = source.Close() }()
	_, err = io.CopyN(source, rand.Reader, size)
	s.check(errors.Join(err, source.Sync()))
	local, uploaded := filepath.Join(dir, "copy"), filepath.Join(s.root, s.folder, "copy")

	referenceRate := func(command, target string) float64 {
		s.check(os.RemoveAll(target))
		client, start := reference(command), time.Now()
		if out, err := client.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", client.Path, err, out)
		}
		if target == uploaded { // smbclient cannot request the flush that our upload includes
			f, err := os.Open(target)
			s.check(err)
			s.check(errors.Join(f.Sync(), f.Close()))
		}
		return float64(size) / 1e6 / time.Since(start).Seconds()
	}
	var growth float64 // the maximum of a direction's rounds, in MB
	ownRate := func(target string, transfer func() error) float64 {
		s.check(os.Remove(target))
		s.Put(nil) // closes the connection
		s.connect(s.port, settings)
		debug.FreeOSMemory()
		s.check(os.WriteFile("/proc/self/clear_refs", []byte("5"), 0)) // resets VmHWM
		before := s.memory("VmRSS")
		start := time.Now()
		s.check(transfer())
		took := time.Since(start)
		growth = max(growth, float64(s.memory("VmHWM")-before)/1e6)
		if info, err := os.Stat(target); err != nil || info.Size() != size {
			t.Fatalf("%s is incomplete: %v", target, err)
		}
		return float64(size) / 1e6 / took.Seconds()
	}
	compare := func(direction, command, target string, transfer func() error) {
		growth = 0
		theirs, ours := testkit.Medians(3, func() float64 { return referenceRate(command, target) }, func() float64 { return ownRate(target, transfer) })
		bound := 0.55
		if s.folder == "smb-signed" { // the library signs with a slow AES-CMAC, and smbclient with AES-GMAC
			bound = 0.45
		}
		testkit.Report(t, testkit.Measured(direction, ours, "MB/s").Against(filepath.Base(reference(command).Path), theirs).AtLeast(bound).Target(0.7))
		testkit.Report(t, testkit.Measured(direction+": RSS growth", growth, "MB").Under(50))
	}
	compare("upload", put+" "+source.Name()+" copy", uploaded, func() error {
		return s.system.Create(t.Context(), "copy", io.NewSectionReader(source, 0, size))
	})
	compare("download", "get copy "+local, local, func() error {
		from, err := s.system.Open(t.Context(), "copy")
		s.check(err)
		to, err := os.Create(local)
		s.check(err)
		_, err = service.Copy(t.Context(), to, io.NewSectionReader(from, 0, size))
		return errors.Join(err, to.Close(), from.Close())
	})
}
