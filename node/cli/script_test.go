package cli_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/serviceapi"
)

// TestMain makes this test binary the program under test too: scripts run it as
// the command signalbox, a process of its own.
func TestMain(m *testing.M) {
	backup.UseWeakKeysForTests()
	debug.SetGCPercent(400) // the nodes in this process allocate much and retain little
	testscript.Main(m, map[string]func(){"signalbox": func() {
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
		context.AfterFunc(ctx, stop)
		if !slices.Equal(os.Args[1:], []string{workerArgument}) {
			os.Exit(runMain(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
		}
		if err := serveCommands(ctx); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}})
}

// runMain runs one command of the test's signalbox binary.
func runMain(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	program, _ := os.Executable() //nolint:errcheck // without, the script of upgrade fails
	return cli.Main(ctx, cli.Env{
		Args: args, Stdin: stdin, Stdout: stdout, Stderr: stderr, LookupEnv: os.LookupEnv, Version: "v1.2.3", Program: program,
		DiscoveryPort: discoveryPort(os.Getenv),
	})
}

// discoveryPort is that of a script, so that scripts at the same time do not hear
// each other, and no cluster on the network hears them.
func discoveryPort(env func(string) string) int {
	port, err := strconv.Atoi(env("TEST_DISCOVERY_PORT"))
	if err != nil {
		return 0
	}
	return port
}

// TestScripts runs testdata/script/*.txtar. Beside the commands of testscript
// there are:
//
//	node [announce]   starts a node in this process; $SIGNALBOX_DIR, $CONTROL, $CA and $TOKEN lead to it.
//	                  One that announces itself is at the address of ownnet
//	code N CMD...     runs CMD and demands the exit code N
//	json PATH VALUE   demands a value in stdout, which must be JSON and nothing else
//	save NAME PATH    puts a value of the JSON in stdout into the variable NAME
//	waitfile FILE     waits until a file is there
//	saveas FORM F TO  writes the text F to the file TO as a program would save it
//	until RE CMD...   runs CMD until it succeeds and its stdout has the regular expression, at most testkit.Patience
//	python            sets $SIGNALBOX_PYTHON, or skips the rest of the script without an interpreter
//	norerun           marks a script that checks for lost or duplicated data
func TestScripts(t *testing.T) {
	t.Parallel()
	runScripts(t, "testdata/script")
}

// TestIntegrationScripts runs the scripts that are too slow for the unit tier.
func TestIntegrationScripts(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	runScripts(t, "testdata/integration")
}

// TestWitnessScripts is separate so that build/tiers can run it under the race detector.
func TestWitnessScripts(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	runScripts(t, "testdata/witness")
}

// TestLocalNetworkScripts runs testdata/localnet/*.txtar, which speak to the local
// network, in one of their own.
func TestLocalNetworkScripts(t *testing.T) {
	t.Parallel()
	if ownnet.Inside(t) {
		runScripts(t, "testdata/localnet")
	}
}

func runScripts(t *testing.T, dir string) {
	testscript.Run(t, testscript.Params{
		Dir: routedThroughExecute(t, dir), RequireExplicitExec: true, RequireUniqueNames: true, WorkdirRoot: testkit.DataDir(t),
		Setup: func(e *testscript.Env) error {
			e.Setenv("TZ", "UTC")
			e.Setenv("NO_COLOR", "1")
			e.Values[scriptTest{}] = e.T()
			if !testkit.In(testkit.Chaos) {
				w := &worker{}
				e.Values[workerKey{}] = w
				e.Defer(func() {
					if err := w.stop(); err != nil {
						t.Error(err)
					}
				})
			}
			port, release, err := testkit.ReservePort(t.Context())
			if err != nil {
				return err
			}
			e.Defer(release)
			e.Setenv("TEST_DISCOVERY_PORT", strconv.Itoa(port))
			e.Setenv("SIGNALBOX_ANNOUNCE", "false")
			e.Setenv("SIGNALBOX_NETWORK", "bench")
			e.Setenv("GORACE", "atexit_sleep_ms=0") // else each command sleeps a second under -race
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"node":  func(ts *testscript.TestScript, _ bool, args []string) { startNode(t, ts, args) },
			"until": until,
			"python": func(ts *testscript.TestScript, _ bool, _ []string) {
				ts.Setenv("SIGNALBOX_PYTHON", testkit.Python(testOf(ts)))
			},
			"address": func(ts *testscript.TestScript, _ bool, args []string) {
				ts.Setenv(args[0], testkit.Address(testOf(ts)))
			},
			"code":     demandCode,
			"json":     demandJSON,
			"save":     saveJSON,
			"waitfile": waitFile,
			"saveas":   saveAs,
			"request":  request,
			"norerun":  func(ts *testscript.TestScript, _ bool, _ []string) { testkit.NoRerun(testOf(ts)) },
		},
	})
}

// scriptTest is the key of a script's subtest among its values.
type scriptTest struct{}

// testOf returns the subtest that runs a script.
func testOf(ts *testscript.TestScript) testing.TB {
	tb, ok := ts.Value(scriptTest{}).(testing.TB)
	if !ok {
		ts.Fatalf("the script does not run in a Go test")
	}
	return tb
}

// until runs a command until it succeeds and writes what is awaited.
func until(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: until regexp command [args...]")
	}
	want, err := regexp.Compile("(?m)" + args[0])
	ts.Check(err)
	args = args[1:]
	deadline := time.Now().Add(testkit.Patience)
	for pause := 100 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		r := execute(ts, args[0], args[1:]...)
		if r.Code == 0 && want.MatchString(r.Stdout) {
			r.publish(ts)
			return
		}
		if time.Now().After(deadline) {
			r.publish(ts)
			ts.Fatalf("%s: not as awaited (exit code %d) after %s", strings.Join(args, " "), r.Code, testkit.Patience)
		}
		<-time.After(pause) // it grows, because an attempt may start a process
	}
}

func startNode(t *testing.T, ts *testscript.TestScript, args []string) {
	o := nodetest.Options{Dir: ts.MkAbs("box"), Settings: map[string]string{"network": "bench"}}
	if len(args) > 0 && args[0] == "announce" {
		o.Settings["announce"], o.DiscoveryPort = "true", discoveryPort(ts.Getenv)
		o.Settings["control"] = net.JoinHostPort(ownnet.Address, "0")
	}
	for _, arg := range args {
		if key, value, ok := strings.Cut(arg, "="); key == "dir" { // for a second cluster
			o.Dir = ts.MkAbs(value)
		} else if ok {
			o.Settings[key] = value
		}
	}
	n, err := nodetest.TryStart(t, o)
	ts.Check(err)
	ts.Defer(func() { ts.Check(n.Stop()) })
	for name, value := range map[string]string{
		"SIGNALBOX_DIR": n.Dir, "CONTROL": n.Control, "TRAFFIC": n.Traffic, "CA": n.CA, "TOKEN": n.Token,
		"PORT": n.Control[strings.LastIndexByte(n.Control, ':')+1:],
	} {
		ts.Setenv(name, value)
	}
}

func demandCode(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: code N command [args...]")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	r := execute(ts, args[1], args[2:]...)
	r.publish(ts)
	if r.Code != want {
		ts.Fatalf("%s: exit code %d, want %d", strings.Join(args[1:], " "), r.Code, want)
	}
}

// lookUp finds a value by a path such as .nodes.0.ok in the JSON of stdout; len
// at the end counts elements.
func lookUp(ts *testscript.TestScript, path string) string {
	var v any
	if err := json.Unmarshal([]byte(ts.ReadFile("stdout")), &v); err != nil {
		ts.Fatalf("stdout is not JSON and nothing else: %v\n%s", err, ts.ReadFile("stdout"))
	}
	for key := range strings.SplitSeq(strings.TrimPrefix(path, "."), ".") {
		switch x := v.(type) {
		case map[string]any:
			v = x[key]
		case []any:
			i, err := strconv.Atoi(key)
			switch {
			case key == "len":
				v = len(x)
			case key == "":
			case err != nil || i >= len(x):
				ts.Fatalf("%s: there is no element %q among %d", path, key, len(x))
			default:
				v = x[i]
			}
		default:
			ts.Fatalf("%s: there is nothing at %q", path, key)
		}
	}
	if s, ok := v.(string); ok {
		return s
	}
	text, err := json.Marshal(v)
	ts.Check(err)
	return string(text)
}

func demandJSON(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) != 2 {
		ts.Fatalf("usage: json PATH VALUE")
	}
	if got := lookUp(ts, args[0]); (got == args[1]) == neg {
		ts.Fatalf("%s is %q, want %q (or not, after !)", args[0], got, args[1])
	}
}

func saveJSON(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) != 2 {
		ts.Fatalf("usage: save NAME PATH")
	}
	ts.Setenv(args[0], lookUp(ts, args[1]))
}

func waitFile(ts *testscript.TestScript, _ bool, args []string) {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(testkit.Patience); time.Now().Before(deadline); <-tick.C {
		if _, err := os.Stat(ts.MkAbs(args[0])); err == nil {
			return
		}
	}
	ts.Fatalf("%s is not there after %s", args[0], testkit.Patience)
}

// run calls the program as users do, in this process.
func run(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errOut strings.Builder
	code = cli.Main(t.Context(), cli.Env{Args: args, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errOut, Version: "v1.2.3"})
	return code, out.String(), errOut.String()
}

// Somebody else changes the definition after set has read it and before it
// writes: set must not overwrite that.
func TestSetMeetsAnotherChange(t *testing.T) {
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply("kind: security\nname: partner\nspec: {username: acme, password: secret-1}\n")
	addr := meddle(t, n, http.MethodPut, func() {
		n.Apply("kind: security\nname: partner\nspec: {username: somebody-else, password: secret-2}\n")
	})
	code, stdout, stderr := run(t, "set", "security", "partner", "realm=X", "--url", addr, "--token", n.Token)
	if code != 4 || stdout != "" || !strings.Contains(stderr, "nothing was changed") {
		t.Errorf("exit code %d, stdout %q, stderr %q; want 4 and that nothing was changed", code, stdout, stderr)
	}
	d, err := n.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "security", Name: "partner"})
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(d.Spec), "somebody-else") || strings.Contains(string(d.Spec), "realm") {
		t.Errorf("the other change was overwritten: %s", d.Spec)
	}
}

// meddle serves a proxy before the node that does something before it passes on
// the first request of a method.
func meddle(t *testing.T, n *nodetest.Node, method string, do func()) string {
	t.Helper()
	target, err := url.Parse(n.Control)
	if err != nil {
		t.Fatal(err)
	}
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target) }, Transport: transport(t, n.CA)}
	done := false
	return serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == method && !done {
			done = true
			do()
		}
		proxy.ServeHTTP(w, r)
	}))
}

// A node of the cluster that stays behind must be named by deploy --wait.
func TestDeployNamesTheNodeThatStaysBehind(t *testing.T) {
	n := nodetest.Start(t, nodetest.Options{})
	target, err := url.Parse(n.Control)
	if err != nil {
		t.Fatal(err)
	}
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target) }, Transport: transport(t, n.CA)}
	addr := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/api/v1/nodes" {
			proxy.ServeHTTP(w, r)
			return
		}
		nodes := api.List[nodeapi.Node]{Items: []nodeapi.Node{
			{Name: "test", State: "up", Revision: 1000}, {Name: "late", State: "up", Revision: 1}, {Name: "dead", State: "down"},
		}}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(nodes)
	}))
	file := filepath.Join(t.TempDir(), "a.ts")
	var exit, attempt int
	var stdout, stderr string
	testkit.Eventually(t, "the nodes are listed within the timeout", func() bool {
		attempt++
		code := fmt.Sprintf(`import { service } from "@signalbox/sdk"; export const a = service({ name: "a", handle() { return %d; } });`, attempt)
		if err := os.WriteFile(file, []byte(code), 0o600); err != nil {
			t.Fatal(err)
		}
		exit, stdout, stderr = run(t, "deploy", file, "--wait", "--timeout", "300ms", "-o", "json", "--url", addr, "--token", n.Token)
		return !strings.Contains(stderr, "wait for the nodes:")
	})
	var got serviceapi.Deployed
	if err := json.Unmarshal([]byte(stdout), &got); err != nil {
		t.Fatalf("stdout is %q: %v", stdout, err)
	}
	if exit != 1 || !strings.Contains(stderr, "these nodes are not running it: late, dead") {
		t.Errorf("exit code %d with %q, want 1 with the nodes late and dead", exit, stderr)
	}
	var told []string
	for _, x := range got.Nodes {
		told = append(told, fmt.Sprintf("%s %t %s", x.Name, x.OK, strings.Fields(x.Error + " -")[0]))
	}
	if want := "test true -,late false the,dead false the"; strings.Join(told, ",") != want {
		t.Errorf("nodes are %q, want %q", told, want)
	}
}
