package cli_test

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"signalbox.internal/build/testkit"
)

// workerArgument makes the test's signalbox binary a worker: a process that runs a script's
// commands one after another. Starting a process costs several times more than most commands.
const workerArgument = "test-worker"

// ownProcess are the commands that change the state of their process or replace it.
var ownProcess = []string{"up", "run", "witness", "upgrade", "profile"}

// result is the outcome of one command.
type result struct {
	Code           int
	Stdout, Stderr string
}

// serveCommands is the worker's main function. It returns at the end of its input.
func serveCommands(ctx context.Context) error {
	in, out := gob.NewDecoder(os.Stdin), gob.NewEncoder(os.Stdout)
	for {
		var args []string
		if err := in.Decode(&args); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		var stdout, stderr testkit.Buffer
		commandCtx, cancel := context.WithCancel(ctx)
		code := runMain(commandCtx, args, strings.NewReader(""), &stdout, &stderr)
		cancel()
		if err := out.Encode(result{code, stdout.String(), stderr.String()}); err != nil {
			return err
		}
	}
}

// worker is a script's handle on its worker process. The zero value has no process yet.
type worker struct {
	cmd     *exec.Cmd
	input   io.Closer
	encoder *gob.Encoder
	decoder *gob.Decoder
	stderr  strings.Builder
}

// workerKey is the key of the worker among a script's values.
type workerKey struct{}

func (w *worker) start(dir string, env []string) error {
	cmd := exec.Command("signalbox", workerArgument) //nolint:noctx // ended by stop
	cmd.Dir, cmd.Env, cmd.Stderr = dir, env, &w.stderr
	input, inErr := cmd.StdinPipe()
	output, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		return err
	}
	w.cmd, w.input, w.encoder, w.decoder = cmd, input, gob.NewEncoder(input), gob.NewDecoder(output)
	return nil
}

// stop fails if the process has crashed, reported a data race or bypassed a command's stderr.
func (w *worker) stop() error {
	if w.cmd == nil {
		return nil
	}
	defer func() { *w = worker{} }()
	if err := errors.Join(w.input.Close(), w.cmd.Wait()); err != nil || w.stderr.Len() > 0 {
		return errors.Join(err, fmt.Errorf("the worker process wrote:\n%s", &w.stderr))
	}
	return nil
}

// run runs a command. It replaces the process if the directory or the environment has changed.
func (w *worker) run(dir string, env, args []string) (r result, err error) {
	if w.cmd == nil || w.cmd.Dir != dir || !slices.Equal(w.cmd.Env, env) {
		if err := errors.Join(w.stop(), w.start(dir, env)); err != nil {
			return r, err
		}
	}
	if err = w.encoder.Encode(args); err == nil {
		err = w.decoder.Decode(&r)
	}
	if err != nil {
		return r, errors.Join(err, w.stop())
	}
	return r, nil
}

// scriptField reads a field of the script for which testscript has no accessor.
func scriptField(ts *testscript.TestScript, name string) reflect.Value {
	return reflect.ValueOf(ts).Elem().FieldByName(name)
}

// execute runs a program in the foreground. The chaos tier always starts a process for it.
func execute(ts *testscript.TestScript, program string, args ...string) result {
	w, hasWorker := ts.Value(workerKey{}).(*worker)
	hasInput := scriptField(ts, "stdin").Len()+scriptField(ts, "ttyin").Len() > 0
	isolated := hasInput || len(args) > 0 && slices.Contains(ownProcess, args[0])
	if !hasWorker || isolated || program != "signalbox" {
		err := ts.Exec(program, args...)
		r := result{Stdout: ts.ReadFile("stdout"), Stderr: ts.ReadFile("stderr")}
		if exit, ok := errors.AsType[*exec.ExitError](err); ok {
			r.Code, err = exit.ExitCode(), nil
		}
		ts.Check(err)
		return r
	}
	dir := ts.MkAbs(".")
	var env []string
	for _, variable := range scriptField(ts, "env").Seq2() {
		env = append(env, variable.String())
	}
	r, err := w.run(dir, append(env, "PWD="+dir), args)
	ts.Check(err)
	return r
}

// publish provides the output to the script's next lines.
func (r result) publish(ts *testscript.TestScript) {
	fmt.Fprint(ts.Stdout(), r.Stdout)
	fmt.Fprint(ts.Stderr(), r.Stderr)
}

// foregroundExec matches a script line that runs signalbox, waits for it and requires success.
var foregroundExec = regexp.MustCompile(`(?m)^exec (signalbox [^&\n]*)$`)

// routedThroughExecute returns a copy of a directory of scripts in which those lines use the
// equivalent "code 0", because testscript does not allow replacing exec.
func routedThroughExecute(t *testing.T, dir string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.txtar"))
	if err != nil {
		t.Fatal(err)
	}
	copies := t.TempDir()
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err == nil {
			err = os.WriteFile(filepath.Join(copies, filepath.Base(file)), foregroundExec.ReplaceAll(text, []byte("code 0 $1")), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return copies
}
