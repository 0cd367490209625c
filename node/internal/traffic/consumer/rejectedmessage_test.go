package consumer_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
)

func TestRejectedMessageIsStoredOnce(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		const settings = `,"body":"hl7","file":{"settle":"0s","batch":1,"bad_records":"reject"}`
		dir, i := t.TempDir(), &importer{do: func(*service.Call) error {
			time.Sleep(4 * time.Second)
			return service.Errorf(http.StatusUnprocessableEntity, service.CodeInvalid, "unknown patient")
		}}
		write(t, filepath.Join(dir, "a.hl7"), strings.Repeat("MSH|^~\\&|||||||ADT|1|P|2.5\r", 4))
		n := start(t, "a", dir, i, settings)
		time.Sleep(6 * time.Second)
		n.stop()
		if err := os.Remove(strings.Join(testkit.Glob(t, dir, "failed/*.1.hl7"), "")); err != nil {
			t.Fatalf("the first message was not stored before the end of the file: %v", err)
		}
		start(t, "a", dir, i, settings)
		time.Sleep(time.Minute)
		if got := testkit.Glob(t, dir, "failed/*.hl7"); len(got) != 3 || len(i.seen()) != 4 {
			t.Errorf("after %d calls, the failed messages are %q", len(i.seen()), got)
		}
	})
}
