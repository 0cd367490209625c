package tests_test

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/definitionapi"
)

// page reads a page of the manual, or its part from one heading to another.
func page(t *testing.T, name, from, to string) string {
	t.Helper()
	text, err := os.ReadFile("../../" + name)
	if err != nil {
		t.Fatal(err)
	}
	_, part, found := strings.Cut(string(text), from)
	if !found {
		t.Fatalf("%s has no %q", name, from)
	}
	if to == "" {
		return part
	}
	part, _, found = strings.Cut(part, to)
	if !found {
		t.Fatalf("%s has no %q after %q", name, to, from)
	}
	return part
}

var blocks = regexp.MustCompile("(?s)```(sh)?\n(.*?)```")

// commandsAndAnswers takes a page's commands, and the lines that it promises as answers.
func commandsAndAnswers(text string) (commands, answers []string) {
	for _, block := range blocks.FindAllStringSubmatch(text, -1) {
		for line := range strings.Lines(block[2]) {
			switch line = strings.TrimSpace(line); {
			case line == "" || strings.HasPrefix(line, "make "):
			case block[1] == "sh":
				commands = append(commands, line)
			default:
				answers = append(answers, line)
			}
		}
	}
	return commands, answers
}

// The README's example produces the output that it shows. The test needs neither a shell nor
// curl: it runs the signalbox commands and sends the requests itself.
func TestReadme(t *testing.T) {
	t.Parallel()
	runReadme(t, kittest.Binary(t))
}

// The README's example also works with the binary from the Debian package, which make builds.
func TestReadmeFromPackage(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	deb, root := os.Getenv("SIGNALBOX_TEST_PACKAGE"), t.TempDir()
	if _, err := os.Stat(deb); err != nil || runtime.GOARCH != "amd64" {
		testkit.Missing(t, "an amd64 host and the package that make test-integration builds: %v", err)
	}
	if out, err := exec.CommandContext(t.Context(), "dpkg-deb", "--extract", deb, root).CombinedOutput(); err != nil {
		t.Fatalf("unpack the package: %v\n%s", err, out)
	}
	p := runReadme(t, filepath.Join(root, "usr/bin/signalbox"))
	page, err := exec.CommandContext(t.Context(), "curl", "-sS", "--cacert", p.CA, p.Control).CombinedOutput()
	if !strings.Contains(string(page), `<div id="root">`) {
		t.Errorf("the packaged node serves no web console: %v, %.200s", err, page)
	}
}

// runReadme runs the README's example outside the checkout, and returns the running node.
func runReadme(t *testing.T, binary string) *nodetest.Process {
	t.Helper()
	commands, answers := commandsAndAnswers(page(t, "README.md", "## Try it", "\n## "))
	if len(commands) < 5 || len(answers) < 5 {
		t.Fatalf("found %d commands and %d lines of output, want at least 5 of each", len(commands), len(answers))
	}
	dir := filepath.Join(t.TempDir(), "demo")
	p := nodetest.Up(t, binary, dir, "--demo")
	here := strings.NewReplacer("http://127.0.0.1:11223", p.Traffic, "/tmp/", t.TempDir()+"/", "@build/dev/demo", "@"+dir)
	var output strings.Builder
	for _, line := range commands {
		var args []string
		for _, word := range shellWord.FindAllString(line, -1) {
			args = append(args, here.Replace(strings.Trim(word, "'")))
		}
		switch {
		case line == "export SIGNALBOX_DIR=build/dev/demo" || line == "PATH=$PWD/build/dev:$PATH":
		case args[0] == "curl":
			output.WriteString(emulateCurl(t, args[1:]) + "\n")
		case args[0] == "signalbox":
			cmd := exec.CommandContext(t.Context(), binary, args[1:]...)
			cmd.Dir, cmd.Env = filepath.Dir(dir), append(os.Environ(), "SIGNALBOX_DIR="+dir)
			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Fatalf("%s: %v\n%s", line, err, out)
			}
			output.Write(out)
		default:
			t.Fatalf("unsupported command in the README: %s", line)
		}
	}
	for _, want := range answers {
		if !shows(output.String(), want) {
			t.Errorf("the output lacks %s:\n%s", want, &output)
		}
	}
	return p
}

// shellWord matches a single-quoted or unquoted word.
var shellWord = regexp.MustCompile(`'[^']*'|\S+`)

// shows reports whether output contains want, in which … matches any text.
func shows(output, want string) bool {
	return regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*")).MatchString(output)
}

// emulateCurl sends the request that curl would send and returns the response body. The URL
// must be the last argument.
func emulateCurl(t *testing.T, args []string) string {
	t.Helper()
	method, body := http.MethodGet, ""
	var headers []string
	for ; len(args) > 2; args = args[2:] {
		switch option, value := args[0], args[1]; option {
		case "-sw":
		case "-H":
			name, text, _ := strings.Cut(value, ": ")
			headers = append(headers, name, text)
		case "-d", "--data-binary":
			method, body = http.MethodPost, value
			if name, ok := strings.CutPrefix(value, "@"); ok {
				content, err := os.ReadFile(name)
				if err != nil {
					t.Fatal(err)
				}
				body = string(content)
			}
		default:
			t.Fatalf("unsupported curl option %s", option)
		}
	}
	if len(args) != 1 {
		t.Fatalf("curl arguments end with %q, want one URL", args)
	}
	return nodetest.Do(t, method, args[0], body, headers...).Body
}

// The README's first steps and the tour work as typed, in this order, against a node
// that was started as the README starts it, and are answered as the README says.
func TestTour(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	for _, program := range []string{"bash", "curl"} {
		if _, err := exec.LookPath(program); err != nil {
			testkit.Missing(t, "%v", err)
		}
	}
	binary := kittest.Binary(t)
	commands, answers := commandsAndAnswers(page(t, "README.md", "## Try it", "\n## ") + page(t, "docs/start/tour.md", "# ", ""))
	dir := filepath.Join(t.TempDir(), "demo")
	p := nodetest.Up(t, binary, dir, "--demo")
	outgoing, err := p.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: "demo.partner"})
	if err != nil {
		t.Fatal(err)
	}
	partner := regexp.MustCompile(`http://[0-9.:]+`).FindString(string(outgoing.Spec))
	here := strings.NewReplacer(
		"http://127.0.0.1:11223", p.Traffic, "http://127.0.0.1:11224", partner, "/tmp/", t.TempDir()+"/",
		"export SIGNALBOX_DIR=build/dev/demo", "export SIGNALBOX_DIR="+dir, "@build/dev/demo", "@"+dir,
		"PATH=$PWD/build/dev:$PATH", "PATH="+filepath.Dir(binary)+":$PATH",
	)
	shown := strings.NewReplacer("\\", "\\\\", "\"", "\\\"", "$", "\\$", "`", "\\`")
	var script strings.Builder
	for _, line := range commands {
		script.WriteString("echo \"$ " + shown.Replace(line) + "\"\n" + here.Replace(line) + "\necho\n")
	}
	cmd := exec.CommandContext(t.Context(), "bash", "-eu", "-o", "pipefail", "-c", script.String()) //nolint:gosec // our own pages
	cmd.Dir = "../.."
	out, err := cmd.CombinedOutput()
	if err != nil || len(commands) < 25 || len(answers) < 5 {
		t.Fatalf("%d commands, %d answers: %v\n%s", len(commands), len(answers), err, out)
	}
	for _, want := range append(answers,
		"HTTP/1.1 201 Created", "Location: /demo/orders/PO-1001", "Location: /demo/orders/PO-1003", `"id":"PO-1004","ordered_on"`,
		`"pointer":`, `"user":"demo"`, `"user":"demo-app"`, "HTTP/1.1 401 Unauthorized", "rates.convert",
	) {
		if !shows(string(out), want) {
			t.Errorf("the tour's output lacks %s", want)
		}
	}
	if t.Failed() {
		t.Logf("%s", out)
	}
}
