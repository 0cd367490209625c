package all_test

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
)

// TestMain makes the test binary a signalbox with the protocol if it gets a command.
func TestMain(m *testing.M) {
	if len(os.Args) < 2 || strings.HasPrefix(os.Args[1], "-test.") {
		os.Exit(m.Run())
	}
	handler, err := sdk.Func("tides.go", inGo)
	module, err := sdk.NewModule("gotides", []service.Service{handler}, err)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(cli.Process("", module))
}

type reading struct {
	Hours int `json:"hours"`
}

// Each service responds with STATION-YEAR-LEVEL, from the message's metadata and an operation.
func inGo(ctx *sdk.Ctx, in *reading) (*string, error) {
	level, err := ctx.TideLevel("gauge", sdk.TideLevelArgs{HoursAhead: in.Hours})
	return new(fmt.Sprintf("%s-%d-%d", ctx.Tide().Station, ctx.Tide().MeasuredAt.Year(), level.AboveFloor)), err
}

const inTypeScript = `import { service } from "@signalbox/sdk";
export const read = service({ name: "tides.ts", handle(ctx, input: any) {
  const { station, measured_at } = ctx.message!.tide!;
  return [station, measured_at.slice(0, 4), ctx.conn.tide("gauge").level({ hoursAhead: input.hours }).aboveFloor].join("-");
} });`

const inPython = `from signalbox import Context, service

@service("tides.py")
def read(ctx: Context, reading: dict[str, int]) -> str:
    tide = ctx.message.tide
    assert tide.warnings is None
    return f"{tide.station}-{tide.measured_at.year}-{ctx.conn.tide('gauge').level(hours_ahead=reading['hours']).above_floor}"
`

const (
	secret    = "key-that-must-stay-secret"
	gaugeYAML = "{kind: outgoing, name: gauge, spec: {type: tide, tide: {harbour: Gdynia, key: " + secret + "}}}"
	stored    = `"tide":{"harbour":"Gdynia","key":{"ref":"sealed:`
)

func channelYAML(language string) string {
	return fmt.Sprintf("{kind: channel, name: %[1]s, spec: {transport: tide, connection: gauge, attempts: 50, service: tides.%[1]s, tide: {station: %[1]s}}}", language)
}

func documents(texts ...string) []projectapi.Document {
	return []projectapi.Document{{Name: "tide.yaml", Text: strings.Join(texts, "\n---\n")}}
}

func TestTideNode(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "node")
	n := nodetest.Up(t, os.Args[0], dir, "--python="+testkit.Python(t))
	run := func(command, want string) {
		t.Helper()
		out, _ := exec.CommandContext(t.Context(), os.Args[0], append(strings.Fields(command), "--dir", dir)...).CombinedOutput()
		if !strings.Contains(string(out), want) || strings.Contains(string(out), secret) {
			t.Fatalf("signalbox %s printed\n%s\nwant %q, and no secret", command, out, want)
		}
	}
	code := []api.Package{
		api.NewPackage("ts", map[string][]byte{"main.ts": []byte(inTypeScript)}),
		api.NewPackage("py", map[string][]byte{"main.py": []byte(inPython)}),
	}
	run("set outgoing gauge type=tide tide.harbour=Atlantis", "is under water")
	run("set outgoing gauge type=tide tide.harbour=Gdynia tide.key="+secret, "created")
	if _, err := n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: code})); err != nil {
		t.Fatal(err)
	}
	if _, err := n.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documents(channelYAML("ts"), channelYAML("py"), channelYAML("go"))})); err != nil {
		t.Fatal(err)
	}
	settled(t, n, "ts-2001-6", "py-2001-6", "go-2001-6")

	run("set outgoing gauge tide.key="+secret, "unchanged")
	run("secrets rotate --forget-old --yes", "1 of 1 definition encrypted")
	run("set outgoing gauge tide.depth=10", "updated") // retains the secret, and reopens the connection
	settled(t, n, "ts-2001-12", "py-2001-12", "go-2001-12")
	run("secrets", "tide.key")
	run("export", "ref: sealed:")
	run("history --diff", "depth")

	run("set outgoing spare type=tide tide.harbour=Hel", "created")
	run("set outgoing gauge tide.fallback=spare", "updated")
	run("delete outgoing spare", "outgoing/gauge")
	run("rename outgoing spare second", "second")
	run("get outgoing gauge", "fallback: second")

	if kind, err := n.API.Call(t.Context(), definitionapi.ShowKind, definitionapi.ShowKindInput{Kind: "outgoing"}); err != nil || !bytes.Contains(kind.Schema, []byte("Access key of the gauge.")) {
		t.Errorf("the schema for forms lacks the settings (%v)", err)
	}
	if _, err := n.API.Call(t.Context(), connectionapi.TestConnectionOp, wire.WithBody(connectionapi.TestConnection{Spec: []byte(`{"type":"tide","tide":{"harbour":"Sopot"}}`)})); err != nil {
		t.Fatal(err)
	}
	run("audit -o json", "Sopot")
	if found := filesWith(dir, secret); len(found) > 0 || len(filesWith(dir, stored)) == 0 {
		t.Errorf("the secret must be stored, and only encrypted; it is in plain text in %q", found)
	}
	if !testkit.In(testkit.Chaos) { // deriving a backup's key takes seconds
		return
	}

	backup, phrase := filepath.Join(t.TempDir(), "a.sbx"), filepath.Join(t.TempDir(), "phrase")
	if err := os.WriteFile(phrase, []byte("a passphrase that is long enough"), 0o600); err != nil {
		t.Fatal(err)
	}
	run("backup --no-verify --to "+backup+" --passphrase-file "+phrase, "a.sbx")
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	dir = filepath.Join(t.TempDir(), "restored")
	run("restore "+backup+" --passphrase-file "+phrase+" --traffic 127.0.0.1:0 --control 127.0.0.1:0", "")
	settled(t, nodetest.Up(t, os.Args[0], dir, "--python="+testkit.Python(t)), "go-2001-12")
}

// Two nodes and a witness get the protocol one at a time.
func TestTideCluster(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, testkit.PreviousRelease), Older: true, Nodes: 2, ODB: "replicated"})
	first, second, witnessDir := f.Boxes[0], f.Boxes[1], t.TempDir()
	witnessFlags := []string{"witness", "--dir", witnessDir, "--name", "third", "--listen", testkit.Address(t)}
	witness, err := f.Run(0, append(witnessFlags, f.Token(joinapi.CreateJoinToken{Witness: true}))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			f.TellLogs()
			t.Log("witness:", witness.Stderr())
		}
	})
	nodetest.Eventually(t, func() error {
		if status, err := first.API.Call(t.Context(), statusapi.GetStatus, wire.None{}); err != nil || status.ODBGroup == nil || status.ODBGroup.Spare == 0 {
			return fmt.Errorf("the witness does not vote yet (%v)", err)
		}
		return nil
	})
	apply := func(texts ...string) error {
		_, err := first.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documents(texts...)}))
		return err
	}
	rejectedBy := func(members string) {
		t.Helper()
		nodetest.Eventually(t, func() error {
			err := apply(gaugeYAML)
			if err == nil {
				t.Fatalf("the protocol was accepted although %s lacks it", members)
			}
			if !strings.Contains(err.Error(), "uses outgoing field type=tide, which is not supported by "+members+";") {
				return err
			}
			return nil
		})
	}

	f.Upgrade(os.Args[0])
	restart(t, first)
	rejectedBy("node box2, witness third")
	restart(t, second)
	rejectedBy("witness third")
	if err := witness.Stop(); err != nil {
		t.Fatal(err)
	}
	if witness, err = f.Run(0, witnessFlags...); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error { return apply(gaugeYAML, channelYAML("go")) })
	settled(t, second.Process, "go-2001-6")

	// Without the second node, a commit needs the witness.
	if err := second.Stop(); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error {
		return apply("{kind: outgoing, name: spare, spec: {type: tide, tide: {harbour: Hel}}}")
	})
	if err := errors.Join(first.Stop(), witness.Stop()); err != nil {
		t.Fatal(err)
	}
	// The Raft log has a change in any case; the state file has it only if the replica accepted it.
	for _, dir := range []string{first.Dir, second.Dir, witnessDir} {
		if found := filesWith(dir, stored); !strings.Contains(strings.Join(found, " "), "state") {
			t.Errorf("the replica in %s lacks the definition, which is only in %q", dir, found)
		}
		if found := filesWith(dir, secret); len(found) > 0 {
			t.Errorf("the secret is in plain text in %q", found)
		}
	}
}

// restart keeps a node's ports, where the other replicas expect it.
func restart(t *testing.T, b *nodetest.Box) {
	t.Helper()
	nodes, err := b.API.List(t.Context(), statusapi.ListNodes, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range nodes {
		if n.Local {
			b.Env = []string{"SIGNALBOX_CONTROL=" + strings.TrimPrefix(b.Control, "https://"), "SIGNALBOX_GOSSIP=" + n.Gossip}
		}
	}
	if err := b.Stop(); err != nil {
		t.Fatal(err)
	}
	b.Start()
}

// settled waits until a node's sources have received these responses.
func settled(t *testing.T, n *nodetest.Process, responses ...string) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		for _, want := range responses {
			if log := n.Stderr(); !strings.Contains(log, want) {
				return fmt.Errorf("no service has responded with %s:\n%s", want, log)
			}
		}
		return nil
	})
}

// filesWith returns the names of the files below dir that contain text.
func filesWith(dir, text string) (names []string) {
	_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			if content, _ := os.ReadFile(path); bytes.Contains(content, []byte(text)) {
				names = append(names, d.Name())
			}
		}
		return nil
	})
	return names
}
