package windows

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
)

func TestWindowsNode(t *testing.T) {
	testkit.NoRerun(t)
	h := newHost(t).with("SIGNALBOX_PASSPHRASE=correct horse battery staple")
	h.rejectsOldWindows()

	node := h.start("up", "--demo")
	h.runsReadmeExample()
	h.rejectsForbiddenNames()
	h.with("SIGNALBOX_CONTROL="+testkit.Address(t), "SIGNALBOX_GOSSIP="+testkit.Address(t)).expect(1, "in use", "up", "--dir", top+`\busy`)

	h.signalbox("kv", "set", "last-order", "4711")
	h.signalbox("deploy", `testdata\erp.ts`)
	h.signalbox("apply", "-f", `testdata\erp.yaml`)
	h.write(dataDir+`\files\inbox\order.json`, `{"no":1}`)
	h.awaitOrder(1)
	testkit.Eventually(t, "the file is archived", func() bool {
		done, _ := fs.Glob(os.DirFS(h.path(dataDir)), "files/inbox/done/*/order.json")
		return len(done) == 1
	})
	h.signalbox("set", "channel", "queue", "enabled=false")
	h.await("disabled", "topics")
	h.signalbox("topics", "publish", "erp", "-d", `{"no":2}`)
	h.check(h.request(`"internal"`, "/orders", "application/json", `{"no":13}`))
	h.await("erp.save", "messages", "--failed")
	h.awaitFile(dataDir+`\data\redis.log`, "last-order")

	h.kill(node)
	if early := h.read(savedOrder(2)) + h.read(savedOrder(13)); early != "" {
		t.Fatalf("saved before the restart: %s", early)
	}
	node = h.start("run")
	h.await("4711", "kv", "get", "last-order")
	h.signalbox("set", "channel", "queue", "enabled=true")
	h.awaitOrder(2)
	h.signalbox("kv", "set", "repaired", "true")
	h.signalbox("messages", "resend", "--service", "erp.save", "--since", "1h")
	h.awaitOrder(13)

	h.signalbox("backup", "--to", top+`\cluster.sbx`)
	h.interrupt(node)
	h = h.with("SIGNALBOX_DIR=" + top + `\restored`)
	h.signalbox("restore", top+`\cluster.sbx`)
	node = h.start("up", "--child") // as the desktop app does
	h.await("4711", "kv", "get", "last-order")
	h.expect(0, "Hello, Bob!", "invoke", "hello.hello", "-d", `{"name":"Bob"}`)
	node.input.Close()
	h.check(h.wait(node))
}

func savedOrder(no int) string { return fmt.Sprintf(`%s\files\saved\%d.json`, dataDir, no) }

func (h *host) awaitOrder(no int) {
	h.Helper()
	h.awaitFile(savedOrder(no), fmt.Sprintf(`{"no":%d}`, no))
}

func (h *host) rejectsOldWindows() {
	old := h.with("WINE_SHIM_HIDE=VirtualAlloc2")
	for _, args := range [][]string{{"init"}, {"up"}, {"run", "--setup"}, {"join", "token"}, {"witness"}, {"restore", "file"}} {
		old.expect(1, "requires Windows 10 version 1803, Windows Server 2019 or later", args...)
	}
	old.expect(0, "windows/amd64", "version")
	if _, err := os.Stat(h.path(dataDir)); err == nil {
		h.Fatal("a rejected command created the data directory")
	}
}

func (h *host) rejectsForbiddenNames() {
	for _, args := range [][]string{
		{"support", "--to", `\\.\nul`},
		{"support", "--to", `//?/NUL`},
		{"support", "--to", `\\?\` + top + `\a:b`},
		{"backup", "--to", "nul"},
		{"backup", "-o", top + `\aux.sbx`},
		{"backup", "download", "nightly", "file", "--to", "nul"},
		{"import", "crontab", "file", "--to", "nul"},
		{"export", "--project", top + `\project.`},
		{"init", "--dir", top + `\con\node`},
		{"new", `\\.\nul`},
	} {
		h.expect(2, "forbidden on Windows", args...)
	}
	h.signalbox("version", "--dir", `\\?\`+dataDir)
}

func (h *host) runsReadmeExample() {
	h.check(h.request(`"stored":30`, "/demo/rates", "application/xml", h.read(dataDir+`\samples\ecb-rates.xml`)))
	h.check(h.request(`"result":"36.79"`, "/demo/convert?from=USD&to=PLN&amount=10", "", ""))
	h.signalbox("new", top+`\hello`)
	h.expect(0, "2 passed", "test", "--timeout", "30s", top+`\hello`)
	h.signalbox("deploy", top+`\hello`)
	h.signalbox("set", "service", "hello.hello", "timeout=1m") // the template allows 2 s
	h.expect(0, "Hello, Ada!", "invoke", "hello.hello", "-d", `{"name":"Ada"}`)
}

func TestWindowsPython(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	tools, _ := filepath.Abs(repository + "/.tools")
	found, _ := fs.Glob(os.DirFS(tools), "windows-python-*/python.exe")
	if len(found) == 0 {
		testkit.Missing(t, "CPython for Windows is not in .tools; make chaos installs it where micromamba is available")
	}
	h := newHost(t)
	node := h.start("up", "--python=Z:"+filepath.Join(tools, found[0]))
	h.write(top+`\greeting.py`, `import getpass
import pathlib

from signalbox import Context, service


@service("greeting.say")
def say(ctx: Context, name: str) -> str:
    ctx.kv.set("greeted", name)
    return f"Grüße, {name}: {pathlib.Path.home().is_dir()} {bool(getpass.getuser())}"
`)
	h.signalbox("deploy", top+`\greeting.py`)
	h.expect(0, "Grüße, Łucja: True True", "invoke", "greeting.say", "-d", `"Łucja"`)
	h.expect(0, "Łucja", "kv", "get", "greeted")
	h.interrupt(node)
}
