//go:build unix

package cli_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
)

// fullPipe returns the two ends of a pipe that takes nothing more.
func fullPipe(t *testing.T) (r, w *os.File) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = errors.Join(r.Close(), w.Close()) })
	for text := []byte(strings.Repeat("x", 4095) + "\n"); err == nil; {
		if err = w.SetWriteDeadline(time.Now().Add(50 * time.Millisecond)); err == nil {
			_, err = w.Write(text)
		}
	}
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal(err)
	}
	return r, w
}

// Nodes whose log nobody reads start, take changes, serve and end in time, alone and
// under up --nodes; whoever reads the log later finds it from its beginning.
func TestNobodyReadsTheLog(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	for _, nodes := range []int{1, 2} {
		t.Run(strconv.Itoa(nodes), func(t *testing.T) {
			t.Parallel()
			r, w := fullPipe(t)
			cmd := program(t, "up", "--dir", filepath.Join(testkit.DataDir(t), "n"), "--nodes", strconv.Itoa(nodes), "--log-level", "debug", "-o", "json")
			cmd.Args = append(cmd.Args, testkit.ClusterFlags(t)...)
			cmd.Env = append(cmd.Env, "SIGNALBOX_ANNOUNCE=false")
			cmd.Stderr = w
			out, err := cmd.StdoutPipe()
			if err == nil {
				err = cmd.Start()
			}
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = cmd.Process.Kill() })
			late := time.AfterFunc(2*testkit.Patience, func() { _ = cmd.Process.Kill() })
			var up upLine
			line, err := bufio.NewReader(out).ReadBytes('\n')
			if err == nil {
				err = json.Unmarshal(line, &up)
			}
			if err != nil || !up.Ready {
				t.Fatalf("it is not ready: %v", err)
			}
			api := nodetest.NewClient(t, up.Nodes[0].Control, up.CA, up.Token)
			change := projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "x.yaml", Text: "kind: channel\nname: e\nspec: {method: POST, path: /e, service: signalbox.echo}\n"}}}
			if _, err := api.Call(t.Context(), projectapi.Apply, wire.WithBody(change)); err != nil {
				t.Errorf("a change: %v", err)
			}
			if a := nodetest.Do(t, "POST", up.Nodes[0].Traffic+"/e", `{"a":1}`); a.Status != 200 {
				t.Errorf("a request: %d %s", a.Status, a.Body)
			}
			var log string
			if nodes == 2 { // somebody reads it after all
				if err := r.SetReadDeadline(time.Now().Add(testkit.Patience)); err != nil {
					t.Fatal(err)
				}
				for lines := bufio.NewScanner(r); !strings.Contains(log, "node ready") && lines.Scan(); {
					log += lines.Text() + "\n"
				}
				if !strings.Contains(log, "node ready") {
					t.Errorf("the log is lost: %.500s", strings.ReplaceAll(log, "x", ""))
				}
				go io.Copy(io.Discard, r) //nolint:errcheck // it ends with the test
			}
			if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
				t.Fatal(err)
			}
			if err := cmd.Wait(); err != nil {
				t.Errorf("it ended with %v", err)
			}
			if !late.Stop() {
				t.Error("it had to be killed")
			}
		})
	}
}
