// Package ownnet runs tests that speak to the local network in a network namespace of
// their own, so that nothing of them reaches a real one.
//
// It offers [Inside] and the script ownnet.sh, which does the same for any command. It
// needs Linux, util-linux and iproute2, and root or the right to make user namespaces.
// It imports only build/testkit of this module.
package ownnet

import (
	_ "embed" // the script
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// Address is the address in the namespace that is not on loopback.
const Address = "192.0.2.1"

//go:embed ownnet.sh
var script string

const mark = "SIGNALBOX_TEST_OWNNET"

// Inside reports whether the test runs in a namespace of its own. Where it does not yet,
// Inside runs this one test again in one, hands on how it ended, and returns false: the
// caller has nothing left to do. The test belongs to the integration tier, and
// ends with [testkit.Missing] where no namespace can be created.
func Inside(t *testing.T) bool {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	if os.Getenv(mark) == "1" {
		return true
	}
	if out, err := command("true").CombinedOutput(); err != nil {
		testkit.Missing(t, "cannot create a network namespace: %v: %s", err, out)
	}
	args := []string{os.Args[0], "-test.run=" + only(t.Name()), "-test.v", "-test.count=1"}
	if end, ok := t.Deadline(); ok {
		args = append(args, "-test.timeout="+time.Until(end).String())
	}
	cmd := command(args...)
	cmd.Env = append(os.Environ(), mark+"=1")
	out, err := cmd.CombinedOutput()
	switch {
	case err != nil:
		t.Errorf("in a network namespace of its own: %v\n%s", err, out)
	case strings.Contains(string(out), "--- SKIP: "+t.Name()+" "):
		t.Skipf("%s", out)
	case !strings.Contains(string(out), "--- PASS: "+t.Name()+" "):
		t.Errorf("the test did not run in its namespace:\n%s", out)
	case testkit.In(testkit.Chaos, testkit.Bench): // these tiers report seeds and measurements
		t.Logf("%s", out)
	}
	return false
}

func command(args ...string) *exec.Cmd {
	return exec.Command("sh", append([]string{"-c", script, "ownnet"}, args...)...) //nolint:gosec,noctx // our own script; the test's own time-out ends it
}

// only is the pattern that matches a test, or a subtest, and no other.
func only(name string) string {
	parts := strings.Split(name, "/")
	for i, p := range parts {
		parts[i] = "^" + regexp.QuoteMeta(p) + "$"
	}
	return strings.Join(parts, "/")
}
