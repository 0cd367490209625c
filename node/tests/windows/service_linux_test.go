package windows

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

const (
	installedBinary = `C:\Program Files\Signalbox\signalbox.exe`
	serviceKey      = `HKLM\SYSTEM\CurrentControlSet\Services\signalbox`
	serviceLog      = dataDir + `\service.log`
)

// shareSettings makes the settings system variables, which services get.
func (h *host) shareSettings() {
	for _, setting := range h.settings {
		name, value, _ := strings.Cut(setting, "=")
		h.windows("reg", "add", `HKLM\SYSTEM\CurrentControlSet\Control\Session Manager\Environment`, "/f", "/v", name, "/d", value)
	}
	h.reboot()
}

func (h *host) reboot() {
	h.windows("--kill")
	h.windows("--boot")
}

// restarts checks that an action is followed by a new process with the same data.
func (h *host) restarts(action func()) {
	h.Helper()
	ready := func() int { return strings.Count(h.read(serviceLog), "member is ready") }
	before := ready()
	action()
	testkit.Eventually(h, "the node is ready again", func() bool { return ready() > before })
	h.await("4711", "kv", "get", "last-order")
}

func TestWindowsService(t *testing.T) {
	testkit.NoRerun(t)
	h := newHost(t)
	h.shareSettings()
	h.rejectsInstallations()

	var installed struct{ Link string }
	h.check(json.Unmarshal([]byte(h.signalbox("winservice", "install", "-o", "json")), &installed))
	registered := h.windows("reg", "query", serviceKey)
	for _, want := range []string{`"` + installedBinary + `" winservice run`, `NT SERVICE\signalbox`} {
		if !strings.Contains(registered, want) {
			t.Errorf("the registration lacks %s:\n%s", want, registered)
		}
	}
	h.with("SIGNALBOX_DIR=").expect(0, installed.Link, "setup", "--link")
	h.signalbox("setup", installed.Link, "--init")
	h.await("", "kv", "set", "last-order", "4711")
	h.expect(4, "already installed", "winservice", "install", "--dir", top+`\second`)

	h.restarts(func() { h.signalbox("restart", "--rolling") })
	h.await("done", "restart", "--status")
	h.restarts(func() { h.windows("taskkill", "/f", "/pid", h.pid()) })
	h.restarts(h.reboot)

	h.write(binary, h.read(binary)+"another release")
	h.restarts(func() { h.with("SIGNALBOX_DIR=").signalbox("winservice", "install") })
	if !strings.HasSuffix(h.read(installedBinary), "another release") {
		t.Error("the second installation did not replace the binary")
	}

	h.drainsDuring("winservice", "uninstall")
	h.expect(3, "not installed", "winservice", "uninstall")
	busy, err := net.Listen("tcp", h.traffic)
	h.check(err)
	defer busy.Close()
	h.expect(1, h.traffic, "winservice", "install")
	h.restarts(func() { busy.Close() })

	if log := h.read(serviceLog); strings.Contains(log, "code=") || strings.Contains(log, "one-time code") {
		t.Error("the log contains a one-time code")
	}
}

func (h *host) rejectsInstallations() {
	h.with("WINE_SHIM_HIDE=VirtualAlloc2").expect(1, "Windows Server 2019", "winservice", "install")
	h.expect(4, "is not empty", "winservice", "install", "--dir", top)
	for writable, dir := range map[string]string{`C:\open`: `C:\open`, `C:\parent`: `C:\parent\node`, `C:\Program Files\Signalbox`: dataDir} {
		h.check(os.MkdirAll(h.path(writable), 0o755))
		h.check(os.Chmod(h.path(writable), 0o777))
		h.expect(1, "Everyone can change "+writable+",", "winservice", "install", "--dir", dir)
		h.check(os.Remove(h.path(writable)))
	}
	h.expect(3, "not installed", "winservice", "uninstall")
}

// drainsDuring checks that a command stops the node, and that a request in flight completes.
func (h *host) drainsDuring(args ...string) {
	called, release := make(chan bool, 1), make(chan bool)
	partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow" {
			called <- true
			<-release
		}
		fmt.Fprint(w, "{}")
	}))
	defer partner.Close()
	defer close(release)
	h.write(top+`\slow.ts`, `import { service } from "@signalbox/sdk";
export const call = service({ name: "slow.call", handle(ctx) { ctx.conn.http("partner").get("/slow"); return "completed"; } });`)
	h.signalbox("deploy", top+`\slow.ts`)
	h.signalbox("set", "outgoing", "partner", "url="+partner.URL, "allow=127.0.0.1")
	h.signalbox("set", "channel", "slow", "path=/slow", "service=slow.call")
	results := make(chan error, 2)
	go func() { results <- h.request("completed", "/slow", "", "") }()
	select {
	case <-called:
	case err := <-results:
		h.Fatalf("the partner was not called: %v", err)
	}
	go func() {
		_, err := h.run(0, "", append([]string{binary}, args...)...)
		results <- err
	}()
	testkit.Eventually(h, "the node rejects new requests", func() bool { return !h.serves() })
	release <- true
	h.check(<-results)
	h.check(<-results)
}

func TestWindowsWitnessService(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	h := newHost(t)
	h.shareSettings()
	node := h.with("SIGNALBOX_DIR=" + top + `\first`)
	node.start("up", "--odb", "replicated")
	var token struct{ Token string }
	h.check(json.NewDecoder(strings.NewReader(node.signalbox("token", "create", "--witness", "-o", "json"))).Decode(&token))
	witness := h.startUntil(`"address"`, "witness", token.Token, "--name", "third", "--listen", testkit.Address(t))
	h.expect(4, "is in use", "winservice", "install")
	h.interrupt(witness)
	h.expect(0, "is running", "winservice", "install")
	h.signalbox("winservice", "uninstall")
	if strings.Contains(h.read(serviceLog), "killing it") {
		t.Error("the witness did not stop gracefully")
	}
}
