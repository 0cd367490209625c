package app_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/app"
	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
)

func nodeBinary(t *testing.T) string {
	t.Helper()
	var b nodetest.Builder
	t.Cleanup(b.Remove)
	return b.Binary(t)
}

// startWithNode runs an app whose environment would break a node that inherited it.
func startWithNode(t *testing.T, dir, binary string) *rig {
	t.Helper()
	return startWith(t, dir, nil, func(cfg *app.Config) {
		cfg.NodeBinary = binary
		cfg.Environ = func() []string { return []string{"SIGNALBOX_ODB=invalid"} }
	})
}

// local calls a route of the local cluster once the app is running.
func (r *rig) local(action string, body any, headers ...string) reply {
	r.t.Helper()
	testkit.Eventually(r.t, "the app is running", func() bool { return ok[api.Vault](r, r.do("GET", "/api/vault", nil)).Kind != "" })
	return r.do("POST", "/api/local/"+action, body, headers...)
}

// processesOf returns the IDs of the processes that have dir in their arguments.
func processesOf(dir string) (pids []int) {
	paths, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, path := range paths {
		if args, _ := os.ReadFile(path); strings.Contains(string(args), dir) {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(path)))
			pids = append(pids, pid)
		}
	}
	return pids
}

func (r *rig) wantProcesses(l app.LocalCluster, want int) []int {
	r.t.Helper()
	pids := processesOf(l.Dir)
	if len(pids) != want {
		r.t.Fatalf("node processes = %v, want %d", pids, want)
	}
	return pids
}

func (r *rig) hasChannels(l app.LocalCluster) bool {
	r.t.Helper()
	return len(ok[adminapi.List[any]](r, r.do("GET", "/api/clusters/"+l.Cluster+"/v1/definitions/channel", nil)).Items) > 0
}

func TestLocalCluster(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	binary := nodeBinary(t)
	r := startWithNode(t, "", binary)

	began := time.Now()
	first := ok[app.LocalCluster](r, r.local("start", app.StartLocal{Demo: true}))
	ok[any](r, r.do("GET", "/api/clusters/"+first.Cluster+"/v1/status", nil))
	testkit.Within(t, "from the request to the demo's overview", time.Since(began), 5*time.Second)
	if !r.hasChannels(first) || !strings.HasPrefix(first.Traffic, "http://127.0.0.1:") {
		t.Fatalf("started %+v, want the demo on loopback", first)
	}
	ok[any](r, r.local("start", app.StartLocal{}))
	pid := r.wantProcesses(first, 1)[0]

	if got := ok[app.LocalCluster](r, r.local("restart", nil)); got != first || r.wantProcesses(first, 1)[0] == pid {
		t.Fatalf("restarted %+v, want a new process with %+v", got, first)
	}
	saved := r.cluster(first.Cluster)
	r.stop()
	r.wantProcesses(first, 0)

	// The next run finds its control port in use, and its keyring empty.
	occupied, err := net.Listen("tcp", strings.TrimPrefix(saved.URLs[0], "https://"))
	if err != nil {
		t.Fatal(err)
	}
	defer occupied.Close()
	go func() {
		for conn, err := occupied.Accept(); err == nil; conn, err = occupied.Accept() {
			conn.Close()
		}
	}()
	r = startWithNode(t, r.dir, binary)
	if got := ok[app.LocalCluster](r, r.local("start", app.StartLocal{})); got != first || !r.hasChannels(got) {
		t.Fatalf("started %+v, want %+v with its channels", got, first)
	}

	syscall.Kill(r.wantProcesses(first, 1)[0], syscall.SIGKILL)
	testkit.Eventually(t, "the crash is reported", func() bool {
		got := ok[app.LocalCluster](r, r.do("GET", "/api/local", nil))
		return !got.Running && strings.Contains(got.Problem, "killed")
	})
	resetLocal(t, r, saved)
}

// resetLocal resets a protected demo cluster and starts an empty one.
func resetLocal(t *testing.T, r *rig, saved api.Cluster) {
	t.Helper()
	ok[any](r, r.do("PUT", "/api/clusters/"+saved.ID, app.SaveCluster{Name: saved.Name, URLs: saved.URLs, Fingerprint: saved.Fingerprint, Protected: true}))
	r.refused(r.local("reset", nil), 428, api.CodeConfirm)
	if got := ok[app.LocalCluster](r, r.local("reset", nil, "X-Confirm", saved.Name)); got.Exists {
		t.Fatalf("after the reset: %+v", got)
	}
	r.refused(r.do("GET", "/api/clusters/"+saved.ID, nil), 404, adminapi.CodeNotFound)
	empty := ok[app.LocalCluster](r, r.local("start", app.StartLocal{}))
	if empty.Demo || r.hasChannels(empty) {
		t.Fatalf("started %+v, want an empty cluster", empty)
	}
	if got := ok[app.LocalCluster](r, r.local("stop", nil)); got.Running || !got.Exists || got.Problem != "" {
		t.Fatalf("after the stop: %+v", got)
	}
	r.until(empty.Cluster, func(c api.Cluster) bool { return c.Stopped })
	r.wantProcesses(empty, 0)
}

func TestLocalClusterCannotStart(t *testing.T) {
	t.Parallel()
	failing := filepath.Join(t.TempDir(), "signalbox")
	script := "#!/bin/sh\n[ $1 = init ] && exit\necho 'error: disk is full' >&2\nexit 1\n"
	if err := os.WriteFile(failing+".txt", []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}
	// Another process writes the executable, so that a concurrent fork cannot hold it open.
	if err := exec.Command("install", failing+".txt", failing).Run(); err != nil {
		t.Fatal(err)
	}
	for binary, want := range map[string]string{"": "reinstall the app", failing: "disk is full"} {
		r := startWithNode(t, "", binary)
		r.refused(r.local("restart", nil), 404, adminapi.CodeNotFound)
		if got := r.local("start", app.StartLocal{}); got.status != 503 || !strings.Contains(got.body, want) {
			t.Errorf("start = %d %s, want 503 with %q", got.status, got.body, want)
		}
	}
}

func TestLocalClusterExitsWithKilledApp(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	if dir := os.Getenv("KILLED_APP_DIR"); dir != "" { // the child process
		r := startWithNode(t, dir, os.Getenv("KILLED_APP_NODE"))
		fmt.Println(ok[app.LocalCluster](r, r.local("start", app.StartLocal{})).Dir)
		io.Copy(io.Discard, os.Stdin)
		return
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), "KILLED_APP_DIR="+testkit.DataDir(t), "KILLED_APP_NODE="+nodeBinary(t))
	cmd.StdinPipe()
	stdout, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	line, _ := bufio.NewReader(stdout).ReadString('\n')
	dir := strings.TrimSpace(line)
	running := processesOf(dir)
	cmd.Process.Kill()
	cmd.Wait()
	if len(running) != 1 {
		t.Fatalf("the app printed %q and ran the processes %v, want one node", line, running)
	}
	testkit.Eventually(t, "the node exits", func() bool { return len(processesOf(dir)) == 0 })
}
