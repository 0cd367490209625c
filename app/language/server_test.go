package language

import (
	"bufio"
	"context"
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/admin/client"
)

// program finds a program of this machine.
func program(t *testing.T, name string) string {
	t.Helper()
	found, err := exec.LookPath(name)
	if err != nil {
		testkit.Missing(t, "%s is not installed", name)
	}
	return found
}

// compiler finds the compiler that the user interface is checked with.
func compiler(t *testing.T) []string {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	program(t, "node")
	tsc, err := filepath.Abs("../../frontend/node_modules/typescript/bin/tsc")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(tsc); err != nil {
		testkit.Missing(t, "the TypeScript compiler is not installed; run build/ui.sh deps")
	}
	return []string{tsc, "--lsp", "--stdio"}
}

func serverOf(t *testing.T, args ...string) *Server {
	t.Helper()
	l := New(time.Now, os.Environ)
	l.find = func(context.Context) (api.LanguageInfo, []string) {
		return api.LanguageInfo{Available: true, Program: args[0], Version: "7"}, args
	}
	t.Cleanup(l.Close)
	return l
}

const priced = `import { service, t } from "@signalbox/sdk";
import { rate } from "./rate";
export const price = service({
  name: "price", input: t.object({ count: t.int() }),
  handle(ctx, input) {
    const text: string = input.count;
    return ctx.conn.http(text).get("/" + rate);
  },
});
`

// Questions that are given up, before their turn and while the program starts, leave it to others.
func TestQuestionGivenUp(t *testing.T) {
	t.Parallel()
	l := serverOf(t, compiler(t)...)
	ctx, giveUp := context.WithCancel(t.Context())
	find := l.find
	l.find = func(during context.Context) (api.LanguageInfo, []string) {
		giveUp()
		if during.Err() != nil {
			return api.LanguageInfo{}, nil
		}
		return find(during)
	}
	q := api.LanguageAsk{Ask: "diagnostics", Package: "shop", Files: map[string]string{"src/price.ts": priced, "src/rate.ts": "export const rate = 1;\n"}}
	for _, asker := range []context.Context{ctx, ctx, t.Context()} {
		answer, err := l.Ask(asker, q)
		if asker == t.Context() && (err != nil || len(answer.Diagnostics) == 0) {
			t.Errorf("who asks next is answered %+v, %v", answer, err)
		}
	}
}

func TestLanguageServer(t *testing.T) {
	t.Parallel()
	l := serverOf(t, compiler(t)...)
	q := api.LanguageAsk{Package: "shop", Files: map[string]string{
		"src/price.ts": priced, "src/rate.ts": "export const rate = 1;\n", "signalbox.yaml": "name: shop\n", "tsconfig.json": "not read",
	}, Ask: "diagnostics"}
	ask := func(q api.LanguageAsk) api.LanguageAnswer {
		t.Helper()
		if err := check(q); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		answer, err := l.Ask(ctx, q)
		if err != nil {
			t.Fatal(err)
		}
		return answer
	}
	found := ask(q).Diagnostics
	if len(found) != 1 || found[0].Path != "src/price.ts" || found[0].Line != 5 || found[0].Severity != "error" || !strings.Contains(found[0].Message, "not assignable") {
		t.Fatalf("faults are %+v", found)
	}
	dir := l.proc.work.dir

	// What is mended is no fault any more; a file that is gone is missed.
	q.Files["src/price.ts"] = strings.Replace(priced, "text: string", "text: number", 1)
	if found = ask(q).Diagnostics; len(found) != 1 || found[0].Line != 6 {
		t.Errorf("after a change the faults are %+v", found)
	}
	q.Files["src/price.ts"] = strings.Replace(priced, "text: string = input.count", "text = String(input.count)", 1)
	if found = ask(q).Diagnostics; len(found) != 0 {
		t.Errorf("after it was mended the faults are %+v", found)
	}
	delete(q.Files, "src/rate.ts")
	if found = ask(q).Diagnostics; len(found) != 1 || !strings.Contains(found[0].Message, "./rate") {
		t.Errorf("without its other file the faults are %+v", found)
	}

	line := strings.Count(strings.Split(q.Files["src/price.ts"], "ctx.conn")[0], "\n")
	q.Ask, q.Path, q.Line, q.Character = "completion", "src/price.ts", line, strings.Index(strings.Split(q.Files["src/price.ts"], "\n")[line], "conn")
	labels := []string{}
	for _, c := range ask(q).Completions {
		labels = append(labels, c.Label)
	}
	if !slices.Contains(labels, "invoke") || !slices.Contains(labels, "conn") {
		t.Errorf("completions are %v", labels)
	}
	q.Ask, q.Character = "hover", q.Character+1
	if said := ask(q).Hover; !strings.Contains(said, "Connections") {
		t.Errorf("help is %q", said)
	}

	// Another package begins anew.
	other := api.LanguageAsk{Package: "other", Files: map[string]string{"a.ts": "export const a: number = 'x';\n"}, Ask: "diagnostics"}
	if found = ask(other).Diagnostics; len(found) != 1 || found[0].Path != "a.ts" {
		t.Errorf("of another package: %+v", found)
	}
	l.Close()
	if _, err := os.Stat(dir); !os.IsNotExist(err) {
		t.Errorf("the folder %s is left behind (%v)", dir, err)
	}
	if _, err := l.Ask(t.Context(), other); err == nil {
		t.Error("a closed one answers")
	}
}

// A program that is none, ends at once or says nonsense is given up for a while.
func TestLanguageServerThatFails(t *testing.T) {
	t.Parallel()
	for name, script := range map[string]string{
		"ends":     "exit 1",
		"nonsense": "echo hello; exec sleep 30",
		"huge":     `printf 'Content-Length: 99999999999\r\n\r\n'; exec sleep 30`,
		"silent":   "exec sleep 30",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := serverOf(t, program(t, "sh"), "-c", script)
			q := api.LanguageAsk{Package: "p", Files: map[string]string{"a.ts": "1"}, Ask: "diagnostics"}
			ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
			defer cancel()
			if _, err := l.Ask(ctx, q); err == nil || !strings.Contains(err.Error(), "language server") {
				t.Errorf("error is %v", err)
			}
			if _, err := l.Ask(t.Context(), q); err == nil || !strings.Contains(err.Error(), "will not be restarted") {
				t.Errorf("the second error is %v", err)
			}
		})
	}
}

// A program that stops to read holds nobody up for longer than a question may take.
func TestLanguageServerThatStopsReading(t *testing.T) {
	t.Parallel()
	l := serverOf(t, program(t, "sh"), "-c", `head -c 1 >/dev/null; printf 'Content-Length: 36\r\n\r\n{"jsonrpc":"2.0","id":1,"result":{}}'; exec sleep 120`)
	l.look(t.Context())
	var err error
	if l.proc, err = startProcess(t.Context(), l.args, l.environ()); err != nil { // not subject to the short deadline
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	begun := time.Now()
	q := api.LanguageAsk{Package: "p", Files: map[string]string{"a.ts": strings.Repeat("1;", 1<<19)}, Ask: "diagnostics"}
	if _, err := l.Ask(ctx, q); err == nil || !strings.Contains(err.Error(), "is not responding") {
		t.Errorf("error is %v", err)
	}
	took := time.Since(begun)
	if took > testkit.Patience {
		t.Errorf("Ask waited %v for the server to exit", took)
	}
	testkit.Within(t, "a request to a server that stopped reading", took, 15*time.Second)
}

func TestLanguageAskIsChecked(t *testing.T) {
	t.Parallel()
	for name, q := range map[string]api.LanguageAsk{
		"no files":    {Ask: "diagnostics"},
		"up":          {Ask: "diagnostics", Files: map[string]string{"../x.ts": ""}},
		"absolute":    {Ask: "diagnostics", Files: map[string]string{"/etc/x.ts": ""}},
		"windows":     {Ask: "diagnostics", Files: map[string]string{`C:\x.ts`: ""}},
		"not clean":   {Ask: "diagnostics", Files: map[string]string{"a/./x.ts": ""}},
		"other words": {Ask: "rename", Files: map[string]string{"x.ts": ""}},
		"nowhere":     {Ask: "hover", Path: "y.ts", Files: map[string]string{"x.ts": ""}},
		"below zero":  {Ask: "hover", Path: "x.ts", Line: -1, Files: map[string]string{"x.ts": ""}},
	} {
		if p, ok := errors.AsType[*client.Problem](check(q)); !ok || p.Status != http.StatusUnprocessableEntity {
			t.Errorf("%s: error is %v", name, p)
		}
	}
}

func FuzzReadMessage(f *testing.F) {
	f.Add("Content-Length: 2\r\n\r\n{}")
	f.Add("content-length:-1\n\n")
	f.Add("Content-Length: 40\r\nX: y\r\n\r\n{\"id\":1,\"result\":[]}")
	f.Fuzz(func(t *testing.T, text string) {
		r := bufio.NewReader(strings.NewReader(text))
		for {
			if _, err := readMessage(r); err != nil {
				return
			}
		}
	})
}

func TestBundledImportsAreNotErrors(t *testing.T) {
	t.Parallel()
	l := serverOf(t, compiler(t)...)
	answer, err := l.Ask(t.Context(), api.LanguageAsk{Ask: "diagnostics", Package: "shop", Files: map[string]string{
		dependencyFile: "",
		"a.ts": `import { z } from "zod"; import "polyfill";
const order = z.object({}).refine((value, { path }) => value && path);
export type Order = z.infer<typeof order>;
export const wrong: string = 1;`,
	}})
	if err != nil || len(answer.Diagnostics) != 1 || answer.Diagnostics[0].Line != 3 {
		t.Errorf("got %+v, %v; want only the error in the last line", answer.Diagnostics, err)
	}
}
