package windows

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/binstore/binstoretest"
)

const (
	goodRelease   = top + `\good.exe`
	faultyRelease = top + `\faulty.exe`
)

func newUpgradeHost(t *testing.T) *host {
	t.Helper()
	testkit.Needs(t, testkit.Chaos)
	signer := binstoretest.NewSigner(t)
	h := newHost(t).with("SIGNALBOX_UPGRADE_KEYS=" + signer.PublicKey)
	h.build(goodRelease, "./node/cmd/signalbox", "-X main.version=98.0.0")
	h.build(faultyRelease, "./node/tests/windows/testdata/faulty", "")
	signer.SignFile(t, h.path(goodRelease))
	signer.SignFile(t, h.path(faultyRelease))
	return h
}

// upgrades rolls back to the installed binary, upgrades, and rolls back to the stored binary.
func (h *host) upgrades() {
	h.await("", "kv", "set", "last-order", "4711")
	h.await("windows/amd64", "upgrade", "--status")
	h.expect(1, "this release is faulty", "upgrade", "--cluster", faultyRelease, "--wait")
	h.signalbox("upgrade", "--cluster", goodRelease, "--wait")
	h.runsGoodRelease()
	h.write(dataDir+`\hang`, "")
	h.expect(1, "did not start within", "upgrade", "--cluster", faultyRelease, "--wait", "--timeout", "40s")
	h.runsGoodRelease()
}

func (h *host) runsGoodRelease() {
	h.Helper()
	h.await("98.0.0", "nodes", "-o", "json")
	h.await("4711", "kv", "get", "last-order")
}

func TestWindowsUpgradeInConsole(t *testing.T) {
	h := newUpgradeHost(t)
	node := h.start("up")
	h.upgrades()
	h.kill(node) // the stored binary must end with its parent
	node = h.start("up", "--child")
	h.runsGoodRelease()
	node.input.Close()
	h.check(h.wait(node))
	h.interrupt(h.start("run"))
}

func TestWindowsUpgradeAsService(t *testing.T) {
	h := newUpgradeHost(t)
	h.shareSettings()
	h.signalbox("winservice", "install")
	h.expect(0, "net start signalbox", "init")
	h.awaitFile(serviceLog, "Windows service stopped")
	testkit.Succeeds(t, func() error {
		_, err := h.run(0, "", "net", "start", "signalbox")
		return err
	})
	h.upgrades()
	h.restarts(func() { h.signalbox("restart", "--rolling") })
	h.await("done", "restart", "--status")
	h.restarts(h.reboot)
	h.runsGoodRelease()
	h.drainsDuring("winservice", "uninstall")
}
