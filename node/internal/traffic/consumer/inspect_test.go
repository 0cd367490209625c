package consumer_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
)

func TestFilesOfADeadNodeAreReported(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		for _, name := range []string{"dead/orders/x.csv", "b/orders/y.csv", "dead/other/z.csv"} {
			write(t, filepath.Join(dir, "work", name), "a\n1\n")
		}
		n := start(t, "a", dir, &importer{}, "")
		synctest.Wait()
		if got := n.Problems(); len(got) != 1 || !strings.Contains(got[0].Reason, "node dead is not up and left x.csv in work/dead/orders") {
			t.Errorf("the problems are %v", got)
		}
		if err := os.Rename(filepath.Join(dir, "work/dead/orders/x.csv"), filepath.Join(dir, "x.csv")); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		if got := n.Problems(); len(got) != 0 {
			t.Errorf("after the file was moved back the problems are %v", got)
		}
	})
}

// A file that makes the service invoke an unknown service fails instead of waiting forever.
func TestUnknownNestedServiceBlocksNoFile(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		i := &importer{do: func(c *service.Call) error {
			if strings.Contains(string(c.Input), "unknown") {
				return fmt.Errorf("route: %w", service.Errorf(http.StatusNotFound, service.CodeNotFound, "there is no service %q", "unknown"))
			}
			return nil
		}}
		start(t, "a", dir, i, `,"attempts":2,"file":{"settle":"0s"}`)
		write(t, filepath.Join(dir, "1.csv"), "type\nunknown\n")
		write(t, filepath.Join(dir, "2.csv"), "type\norder\n")
		time.Sleep(time.Minute)
		wantFiles(t, dir, "done/DAY/2.csv", "failed/1.csv", "failed/1.csv.error.json")
	})
}

// A status that the service sets without failing decides where the file goes.
func TestErrorStatusFailsFile(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		i := &importer{do: func(c *service.Call) error {
			_, err := fmt.Sscanf(string(c.Input), `[{"status":"%d"}]`, &c.Reply.Status)
			return err
		}}
		start(t, "a", dir, i, `,"attempts":2,"file":{"settle":"0s"}`)
		for _, status := range []string{"202", "422", "503"} {
			write(t, filepath.Join(dir, status+".csv"), "status\n"+status+"\n")
		}
		time.Sleep(time.Minute)
		wantCalls(t, i, `[{"status":"202"}]`, `[{"status":"422"}]`, `[{"status":"503"}]`, `[{"status":"503"}]`)
		wantFiles(t, dir, "done/DAY/202.csv", "failed/422.csv", "failed/422.csv.error.json", "failed/503.csv", "failed/503.csv.error.json")
	})
}
