package cli_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/todoapi"
)

// todoCode has one service or workflow for each way to need a person. BUG is replaced by a statement.
const todoCode = `import { service, workflow, ServiceError } from "@signalbox/sdk";
const post = (ctx: any, path: string, o: any) => {
  const r = ctx.conn.http("partner").post("/" + path, { json: o });
  if (r.status !== 200) throw new ServiceError("declined", path + " returned " + r.status, r.status);
  return {};
};
const id = (o: any) => o.id;
export const call = service({ name: "call", handle: (ctx, o: any) => post(ctx, o.path, o) });
export const pay = service({ name: "pay", handle: (ctx, o: any) => ctx.once("pay/" + o.id, () => post(ctx, o.path, o)) });
export const nightly = service({ name: "nightly", timeout: "5m", handle(ctx) {
  post(ctx, ctx.job!.run, {});
  while (ctx.job!.attempt === 1) Math.random();
} });
export const check = service({ name: "check", handle(ctx, o: any) {
  if (!ctx.conn.http("partner").get("/" + o.path).ok) throw new Error("not ready");
  return post(ctx, o.path, o);
} });
export const buggy = service({ name: "buggy", handle(ctx, o: any) { BUG; return post(ctx, "buggy", o); } });
export const buy = workflow({ name: "buy", id, run(w, o: any) {
  const decision = w.wait(["approved", "rejected"], { timeout: "3d", ask: "Approve 1,250 EUR?" });
  w.step("order", "call", { ...o, path: decision!.name });
} });
export const ship = workflow({ name: "ship", id, run: (w, o: any) => w.step("send it", o.service ?? "call", o, { attempts: 1 }) });
export const broken = workflow({ name: "broken", id, run(w, o: any) { BUG; w.step("send", "call", o); } });`

const todoDefinitions = `{kind: channel, name: call, spec: {method: POST, path: /call, service: call, async: true, attempts: 1}}
---
{kind: channel, name: pay, spec: {method: POST, path: /pay, service: pay, async: true, attempts: 1}}
---
{kind: channel, name: buggy, spec: {method: POST, path: /buggy, service: buggy}}`

// dropConnection is the status with which the partner acts, but does not respond.
const dropConnection = -1

// todoDesk is an operator who types the commands that signalbox todo prints.
type todoDesk struct {
	*nodetest.Node
	t      *testing.T
	folder string // in which commands are typed

	mu       sync.Mutex
	statuses map[string]int // of the partner's paths; 200 by default
	effects  map[string]int // the requests that the partner has executed, by path
}

func newTodoDesk(t *testing.T, o nodetest.Options) *todoDesk {
	t.Helper()
	needPrograms(t, "bash")
	d := &todoDesk{Node: nodetest.Start(t, o), t: t, folder: t.TempDir(), statuses: map[string]int{}, effects: map[string]int{}}
	partner := httptest.NewServer(http.HandlerFunc(d.servePartner))
	t.Cleanup(partner.Close)
	d.Apply(fmt.Sprintf("{kind: outgoing, name: partner, spec: {allow: [127.0.0.0/8], url: %q}}", partner.URL))
	d.write("code/main.ts", strings.ReplaceAll(todoCode, "BUG", "o.no.such.field"))
	d.signalbox("deploy", filepath.Join(d.folder, "code"), "--wait")
	d.write("code/main.ts", strings.ReplaceAll(todoCode, "BUG", ""))
	d.Apply(todoDefinitions)
	return d
}

func (d *todoDesk) servePartner(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	d.mu.Lock()
	defer d.mu.Unlock()
	path := r.URL.Path[1:]
	status := d.statuses[path]
	if status > 0 {
		w.WriteHeader(status)
		return
	}
	if r.Method != http.MethodPost {
		return
	}
	d.effects[path]++
	if status == dropConnection {
		panic(http.ErrAbortHandler)
	}
}

// respond replaces the statuses of the partner's paths.
func (d *todoDesk) respond(statuses map[string]int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.statuses = statuses
}

func (d *todoDesk) wantEffects(want map[string]int) {
	d.t.Helper()
	testkit.Succeeds(d.t, func() error {
		d.mu.Lock()
		defer d.mu.Unlock()
		if fmt.Sprint(d.effects) != fmt.Sprint(want) {
			return fmt.Errorf("the partner has executed %v, want %v", d.effects, want)
		}
		return nil
	})
}

func (d *todoDesk) write(name, text string) {
	d.t.Helper()
	path := filepath.Join(d.folder, name)
	kittest.Check(d.t, os.MkdirAll(filepath.Dir(path), 0o700))
	kittest.Check(d.t, os.WriteFile(path, []byte(text), 0o600))
}

func (d *todoDesk) signalbox(args ...string) string {
	d.t.Helper()
	code, out, errOut := run(d.t, append(args, "--dir", d.Dir)...)
	if code != 0 {
		d.t.Fatalf("signalbox %q exited with %d:\n%s%s", args, code, out, errOut)
	}
	return out
}

func (d *todoDesk) post(path, body string) {
	d.Do(http.MethodPost, path, body, "Content-Type", "application/json")
}

// await waits until the list has exactly these items, each as "KIND ACTION SUBJECT COUNT".
func (d *todoDesk) await(want ...string) {
	d.t.Helper()
	slices.Sort(want)
	testkit.Succeeds(d.t, func() error {
		list, err := d.API.Call(d.t.Context(), todoapi.ListTodo, wire.None{})
		var got []string
		for _, item := range list.Items {
			got = append(got, fmt.Sprintf("%s %s %s %d", item.Kind, item.Action, item.Subject, item.Count))
		}
		slices.Sort(got)
		if err == nil && (!slices.Equal(got, want) || len(list.Incomplete) > 0) {
			err = fmt.Errorf("the list is %q, want %q:\n%+v", got, want, list)
		}
		return err
	})
}

// awaitFindings waits until health has exactly these findings about work, each as "RULE NAME".
func (d *todoDesk) awaitFindings(want ...string) {
	d.t.Helper()
	aboutWork := []string{"unresolved", "unknown-outcome", "workflow-parked", "workflow-failed", "job-failed", "input-changed"}
	slices.Sort(want)
	testkit.Succeeds(d.t, func() error {
		status, err := d.API.Call(d.t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil {
			return err
		}
		var got []string
		for _, f := range slices.DeleteFunc(status.Health.Findings, func(f healthapi.Finding) bool { return !slices.Contains(aboutWork, f.Rule) }) {
			got = append(got, f.Rule+" "+f.Name)
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			return fmt.Errorf("the findings are %q, want %q", got, want)
		}
		return nil
	})
}

// printed returns the commands that contain part, of the item whose heading starts with heading.
func (d *todoDesk) printed(heading, part string) (commands []string) {
	d.t.Helper()
	out := d.signalbox("todo")
	for item := range strings.SplitSeq(out, "\n\n") {
		for line := range strings.Lines(item) {
			if strings.HasPrefix(item, heading) && strings.HasPrefix(line, "    signalbox ") && strings.Contains(line, part) {
				commands = append(commands, strings.TrimSpace(line))
			}
		}
	}
	if len(commands) == 0 {
		d.t.Fatalf("%q has no command with %q:\n%s", heading, part, out)
	}
	return commands
}

// enter runs commands in a shell after replacing their placeholders, and checks the exit code of each.
func (d *todoDesk) enter(wantCode int, commands []string, replacements ...string) {
	d.t.Helper()
	for _, line := range commands {
		cmd := exec.CommandContext(d.t.Context(), "bash", "-c", strings.NewReplacer(replacements...).Replace(line))
		cmd.Dir = d.folder
		out, err := cmd.CombinedOutput()
		if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited {
			d.t.Fatal(err)
		}
		if code := cmd.ProcessState.ExitCode(); code != wantCode {
			d.t.Fatalf("%s exited with %d, want %d:\n%s", line, code, wantCode, out)
		}
	}
}

// enterTwice runs commands as two operators do, of whom the second gets a conflict.
func (d *todoDesk) enterTwice(commands []string, replacements ...string) {
	d.t.Helper()
	d.enter(command.ExitDone, commands, replacements...)
	d.enter(command.ExitConflict, commands, replacements...)
}
