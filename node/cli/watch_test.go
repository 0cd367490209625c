package cli_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

func TestDeployWatch(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	linuxOnly(t)
	n := nodetest.Start(t, nodetest.Options{})
	dir := filepath.Join(t.TempDir(), "live")
	var out testkit.Buffer
	// save writes a file and waits until the command prints want.
	save := func(name, text, want string) {
		t.Helper()
		from, file := len(out.String()), filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(file+"~", []byte(text), 0o600), os.Rename(file+"~", file)); err != nil {
			t.Fatal(err)
		}
		testkit.Succeeds(t, func() error {
			if got := out.String()[from:]; !strings.Contains(got, want) {
				return fmt.Errorf("after saving %s, the output lacks %q:\n%s", name, want, got)
			}
			return nil
		})
	}
	code := func(result string) string {
		return `import { service } from "@signalbox/sdk"; export const s = service({ name: "live", handle: () => ` + result + ` });`
	}
	returns := func(want string) bool {
		_, stdout, _ := run(t, "invoke", "live", "--dir", n.Dir)
		return strings.TrimSpace(stdout) == want
	}
	save("a.ts", code("1"), "")
	cmd := program(t, "deploy", "--watch", dir, "--dir", n.Dir)
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill() })
	testkit.Eventually(t, "the first version runs", func() bool { return returns("1") })

	save("a.ts", code("+"), "does not compile")
	save("a.test.ts", `import { test } from "@signalbox/sdk/test"; test("t", () => { throw new Error("red"); });`, "does not compile")
	save("a.ts", code("2"), "Error: red")
	save("b.ts", `import "absent";`, "npm install absent")
	if !returns("1") {
		t.Errorf("a failing version was deployed:\n%s", out.String())
	}
	save("b.ts", "", "Error: red")
	if err := os.Remove(filepath.Join(dir, "a.test.ts")); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the second version runs", func() bool { return returns("2") })

	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	save("a.ts", code("3"), "retrying until the cluster is available")
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	testkit.Eventually(t, "the third version runs", func() bool { return returns("3") })

	if err := errors.Join(cmd.Process.Signal(os.Interrupt), cmd.Wait()); err != nil {
		t.Errorf("after Ctrl-C: %v\n%s", err, out.String())
	}
}
