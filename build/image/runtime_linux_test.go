package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
)

// binaryVariable names the binary that make has built for all tests.
const binaryVariable = "SIGNALBOX_TEST_BINARY"

// isolated is [ownnet.Inside] for tests that run containers.
func isolated(t *testing.T) bool {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	if _, err := exec.LookPath("umoci"); err != nil || os.Geteuid() != 0 {
		testkit.Missing(t, "running the image requires root and the Debian package umoci")
	}
	if os.Getenv(binaryVariable) == "" {
		path := filepath.Join(t.TempDir(), "signalbox")
		mustRun(t, testkit.Go(t, "build", "-o", path, "signalbox.internal/node/cmd/signalbox"))
		t.Setenv(binaryVariable, path)
	}
	return ownnet.Inside(t)
}

func mustRun(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}

// runtime runs containers of the image on one bridge, as a container platform would: each has its
// own namespaces, a read-only root, and a volume.
type runtime struct {
	t      *testing.T
	root   string // the unpacked file system
	config imageConfig
	links  int
}

// newRuntime writes the image of the node's binary and unpacks it with umoci.
func newRuntime(t *testing.T) *runtime {
	t.Helper()
	archive, err := writeImage(t, "-level", "0", os.Getenv(binaryVariable))
	must(t, err)
	name, config := readConfig(t, archive)
	layout, bundle := t.TempDir(), filepath.Join(t.TempDir(), "bundle")
	r := &runtime{t: t, root: filepath.Join(bundle, "rootfs"), config: config}
	r.shell(`tar -xf "$1" -C "$2"; umoci unpack --image "$2:$3" "$4"; mkdir "$4/rootfs/proc" "$4/rootfs/dev"; touch "$4/rootfs/dev/null"
		ip link add bridge0 type bridge; ip addr add 198.51.100.1/24 dev bridge0; ip link set bridge0 up`,
		archive, layout, strings.TrimPrefix(name, "signalbox:"), bundle)
	return r
}

func (r *runtime) shell(script string, args ...string) {
	r.t.Helper()
	mustRun(r.t, exec.CommandContext(r.t.Context(), "sh", append([]string{"-ec", script, "sh"}, args...)...))
}

// publish replaces the names that containers resolve with the current addresses of the given ones.
func (r *runtime) publish(containers ...*container) {
	hosts := "127.0.0.1 localhost\n"
	for _, c := range containers {
		hosts += c.address + " " + c.name + "\n"
	}
	must(r.t, os.WriteFile(filepath.Join(r.root, "etc", "hosts"), []byte(hosts), 0o644))
}

// container is a node's volume and settings, and its process while it runs.
type container struct {
	*runtime
	name, address string
	env           []string
	volume, log   string
	cmd           *exec.Cmd
	stop          func() error // sends SIGTERM and returns how the process exited
}

// create returns a stopped container. Like a named volume, its volume is a copy of the image's directory.
func (r *runtime) create(name string, env ...string) *container {
	dir := r.t.TempDir()
	c := &container{runtime: r, name: name, env: env, volume: filepath.Join(dir, "volume"), log: filepath.Join(dir, "log")}
	r.shell(`cp -a "$1" "$2"`, c.mountPoint(), c.volume)
	r.t.Cleanup(func() {
		if text, err := os.ReadFile(c.log); err == nil && r.t.Failed() {
			r.t.Logf("log of %s:\n%s", name, text)
		}
	})
	return c
}

func (r *runtime) mountPoint() string {
	return filepath.Join(r.root, slices.Collect(maps.Keys(r.config.Config.Volumes))[0])
}

// confine returns the command that runs args as the image's user, in its root and with its environment.
func (c *container) confine(args []string) []string {
	chroot, err := exec.LookPath("chroot")
	must(c.t, err)
	return slices.Concat([]string{"env", "-i"}, c.config.Config.Env, c.env, []string{chroot, "--userspec", c.config.Config.User, c.root}, args)
}

// containerInit prepares the namespaces of a container once its network device exists.
const containerInit = `root=$1 volume=$2 target=$3 name=$4 address=$5; shift 5; read -r _
ip link set lo up; ip addr add "$address/24" dev eth0; ip link set eth0 up; echo "$name" >/proc/sys/kernel/hostname
mount --make-rprivate /; mount --bind "$root" "$root"; mount -o remount,bind,ro "$root"
mount --bind "$volume" "$target"; mount -t proc proc "$root/proc"; mount -t tmpfs tmpfs "$root/tmp"; mount --bind /dev/null "$root/dev/null"
exec "$@"`

// start runs the image's default command as process 1, at an address that no container had before.
func (c *container) start() {
	c.t.Helper()
	c.links++
	c.address = fmt.Sprint("198.51.100.", 10+c.links)
	log, err := os.OpenFile(c.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	must(c.t, err)
	defer log.Close()
	args := []string{"-ec", containerInit, "sh", c.root, c.volume, c.mountPoint(), c.name, c.address}
	cmd := exec.Command("sh", append(args, c.confine(slices.Concat(c.config.Config.Entrypoint, c.config.Config.Cmd))...)...) //nolint:noctx // stopped by the cleanup
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC}
	cmd.Stdout, cmd.Stderr = log, log
	proceed, err := cmd.StdinPipe()
	must(c.t, err)
	must(c.t, cmd.Start())
	wait := sync.OnceValue(cmd.Wait)
	c.cmd, c.stop = cmd, func() error { return cmp.Or(cmd.Process.Signal(syscall.SIGTERM), wait()) }
	c.t.Cleanup(func() { _, _ = cmd.Process.Kill(), wait() })
	c.shell(`ip link add "$1" type veth peer name eth0 netns "$2"; ip link set "$1" master bridge0 up`, fmt.Sprint("veth", c.links), strconv.Itoa(cmd.Process.Pid))
	_, err = fmt.Fprintln(proceed)
	must(c.t, err)
}

// exec runs a command in the running container and returns its standard output.
func (c *container) exec(args ...string) (string, error) {
	enter := []string{"--target", strconv.Itoa(c.cmd.Process.Pid), "--net", "--mount", "--pid", "--uts", "--ipc"}
	cmd := exec.CommandContext(c.t.Context(), "nsenter", append(enter, c.confine(args)...)...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s in %s: %w\n%s%s", args, c.name, err, out, &stderr)
	}
	return string(out), err
}

// await repeats a command until it succeeds, and returns its standard output.
func (c *container) await(args ...string) (out string) {
	c.t.Helper()
	testkit.Succeeds(c.t, func() (err error) { out, err = c.exec(args...); return err })
	return out
}

// healthcheck returns the command of the image's health check.
func (r *runtime) healthcheck() []string { return r.config.Config.Healthcheck.Test[1:] }
