package nodetest

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

// mount gives a box a disk of its own, which can be full. It needs root.
func (f *Fleet) mount(b *Box) {
	f.T.Helper()
	if f.cfg.Disk == "" {
		return
	}
	if err := os.MkdirAll(b.Dir, 0o700); err != nil {
		f.T.Fatal(err)
	}
	sweepDisks()
	name := netPrefix + strconv.Itoa(os.Getpid()%1_000_000)
	if f.cfg.Metered {
		image := filepath.Join(f.T.TempDir(), name)
		b.runTool("mkfs.ext4", "-q", "-b", "4096", "-O", "^has_journal", "-E", "lazy_itable_init=0", image, f.cfg.Disk)
		b.runTool("mount", "-o", "loop", image, b.Dir)
	} else {
		b.runTool("mount", "-t", "tmpfs", "-o", "mode=700,size="+f.cfg.Disk, name, b.Dir)
	}
	f.T.Cleanup(func() {
		b.Kill()
		if out, err := exec.Command("umount", b.Dir).CombinedOutput(); err != nil { //nolint:noctx // at once
			f.T.Errorf("take the disk of %s away: %v: %s", b.Name, err, out)
		}
	})
}

// runTool runs a command for the box's disk and returns its output.
func (b *Box) runTool(name string, args ...string) string {
	t := b.fleet.T
	t.Helper()
	out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("run %s for the disk of %s: %v: %s", name, b.Name, err, out)
	}
	return strings.TrimSpace(string(out))
}

// BytesWritten syncs the box's metered disk and returns how many bytes the device has received.
// A process's write_bytes is no substitute: it counts a whole folio of up to 2 MB for one changed page.
func (b *Box) BytesWritten() int64 {
	t := b.fleet.T
	t.Helper()
	b.runTool("sync", "--file-system", b.Dir)
	device := filepath.Base(b.runTool("findmnt", "--noheadings", "--output=SOURCE", b.Dir))
	text, err := os.ReadFile(filepath.Join("/sys/block", device, "stat"))
	var other, sectors int64
	if err == nil {
		_, err = fmt.Sscan(string(text), &other, &other, &other, &other, &other, &other, &sectors)
	}
	if err != nil {
		t.Fatalf("read the disk statistics of %s: %v", b.Name, err)
	}
	return sectors * 512
}

// sweepDisks removes what tests of processes that are gone left behind.
func sweepDisks() {
	mounts, _ := os.ReadFile("/proc/mounts") // where there is none, nothing was mounted
	for line := range strings.Lines(string(mounts)) {
		name, rest, _ := strings.Cut(line, " ")
		dir, _, _ := strings.Cut(rest, " ")
		dir = strings.ReplaceAll(dir, `\040`, " ")
		if image, err := os.ReadFile(filepath.Join("/sys/block", filepath.Base(name), "loop/backing_file")); err == nil {
			name = filepath.Base(strings.TrimSpace(string(image)))
		}
		owner, isOurs := strings.CutPrefix(name, netPrefix)
		if pid, err := strconv.Atoi(owner); isOurs && err == nil && !alive(pid) {
			_ = exec.Command("umount", dir).Run() //nolint:noctx // another test program may sweep as well
		}
	}
}

func (b *Box) ballast() string { return filepath.Join(b.Dir, "ballast") }

// FillDisk leaves no room on the box's disk.
func (b *Box) FillDisk() {
	t := b.fleet.T
	t.Helper()
	f, err := os.Create(b.ballast())
	if err != nil {
		t.Fatal(err)
	}
	_, err = io.Copy(f, zeros{})
	if err == nil || errors.Join(f.Close()) != nil {
		t.Fatalf("fill the disk of %s: %v", b.Name, err)
	}
}

// FreeDisk gives the room back.
func (b *Box) FreeDisk() {
	if err := os.Remove(b.ballast()); err != nil {
		b.fleet.T.Fatal(err)
	}
}

// zeros never end.
type zeros struct{}

// Read implements io.Reader.
func (zeros) Read(p []byte) (int, error) { clear(p); return len(p), nil }
