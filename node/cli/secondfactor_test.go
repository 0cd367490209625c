package cli_test

import (
	"bytes"
	"image"
	"image/png"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/cli"
	"signalbox.internal/node/nodetest"
)

// lazyInput is standard input that is computed when a command first reads it.
type lazyInput func() string

func (text lazyInput) Read(p []byte) (int, error) { return copy(p, text()), io.EOF }

func toolOutput(t *testing.T, name string, args ...string) string {
	t.Helper()
	if _, err := exec.LookPath(name); err != nil {
		testkit.Missing(t, "%s is not installed", name)
	}
	out, err := exec.CommandContext(t.Context(), name, args...).Output()
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return strings.TrimSpace(string(out))
}

// scanQR converts the QR code in a command's output to an image and decodes it with zbarimg.
func scanQR(t *testing.T, output string) string {
	t.Helper()
	const scale = 4
	var pixels []byte
	width := 0
	for _, line := range regexp.MustCompile(`(?m)^[ ▀▄█]{20,}$`).FindAllString(output, -1) {
		for _, dark := range []string{"▀█", "▄█"} {
			var row []byte
			for _, r := range line {
				row = append(row, bytes.Repeat([]byte{map[bool]byte{false: 255}[strings.ContainsRune(dark, r)]}, scale)...)
			}
			pixels, width = append(pixels, bytes.Repeat(row, scale)...), len(row)
		}
	}
	if width == 0 {
		t.Fatalf("no QR code in %s", output)
	}
	var encoded bytes.Buffer
	if err := png.Encode(&encoded, &image.Gray{Pix: pixels, Stride: width, Rect: image.Rect(0, 0, width, len(pixels)/width)}); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "qr.png")
	if err := os.WriteFile(file, encoded.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return toolOutput(t, "zbarimg", "--quiet", "--raw", "--nodbus", file)
}

func TestSecondFactorCommands(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"cluster": "acme"}})
	onHost := map[string]string{"SIGNALBOX_DIR": n.Dir, "SIGNALBOX_PASSWORD": "correct horse battery"}
	remote := map[string]string{"SIGNALBOX_URL": n.Control, "SIGNALBOX_CA": n.CA, "SIGNALBOX_PASSWORD": "correct horse battery"}
	var stdout, stderr bytes.Buffer
	firstCode := lazyInput(func() string {
		uri := scanQR(t, stderr.String())
		key := regexp.MustCompile(`Key: (\w+)`).FindStringSubmatch(stderr.String())[1]
		if want := "otpauth://totp/Signalbox%20acme:ann?secret=" + key + "&issuer=Signalbox%20acme"; uri != want {
			t.Errorf("the QR code contains %q, want %q", uri, want)
		}
		return toolOutput(t, "oathtool", "--totp", "--base32", key)
	})
	run := func(env map[string]string, line string, exit int, want string) {
		t.Helper()
		stdout.Reset()
		stderr.Reset()
		lookup := func(key string) (string, bool) { return env[key], env[key] != "" }
		got := cli.Main(t.Context(), cli.Env{Args: strings.Fields(line), Stdin: firstCode, Stdout: &stdout, Stderr: &stderr, LookupEnv: lookup})
		if output := stdout.String() + stderr.String(); got != exit || !strings.Contains(output, want) {
			t.Fatalf("%s: exit code %d and %s; want %d and %q", line, got, output, exit, want)
		}
	}
	run(onHost, "accounts create ann --role admin", 0, "created")
	run(onHost, "accounts second-factor enable", 1, "has no local password")
	run(remote, "login ann", 0, "sb_")
	remote["SIGNALBOX_TOKEN"] = strings.TrimSpace(stdout.String())
	run(remote, "accounts second-factor enable", 0, "enabled, recovery codes: 10")
	codes := regexp.MustCompile(`\w{4}-\w{4}-\w{4}`).FindAllString(stderr.String(), -1)
	run(remote, "login ann", 5, "add --code CODE")
	run(remote, "login ann --code 1", 5, "the code is incorrect")
	run(remote, "login ann --code "+codes[0], 0, "sb_")
	run(remote, "accounts second-factor", 0, "recovery codes: 9")
	run(remote, "accounts second-factor disable --code "+codes[1], 0, "second factor: none")

	run(remote, "accounts second-factor enable", 0, "enabled")
	run(onHost, "accounts second-factor require ann", 0, "requires a second factor")
	run(remote, "accounts second-factor disable --code 1", 4, "an administrator requires")
	run(onHost, "accounts second-factor reset ann", 2, "--yes")
	run(onHost, "accounts second-factor reset nobody --yes", 3, "no such account")
	run(onHost, "accounts second-factor reset ann --yes", 0, "has no second factor now")
	run(onHost, "accounts", 0, "required, not set up")
	run(remote, "login ann", 5, "must set up a second factor")
	if strings.Contains(stderr.String(), "Key:") {
		t.Errorf("a script got the key: %s", &stderr)
	}
	run(onHost, "accounts second-factor optional ann", 0, "no longer requires")
	run(remote, "login ann", 0, "sb_")
}
