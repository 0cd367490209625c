package consumer_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

func TestInterchangeIsVerifiedBeforeItsFirstBatch(t *testing.T) {
	const (
		orders   = "UNB+UNOC:3+A'UNH+1+ORDERS'BGM+220+K\xf6ln?+1'UNT+3+1'UNH+2+ORDERS'UNT+2+2'UNZ+2'"
		envelope = `[{"type":"ORDERS","envelope":{"UNB-1.1":"UNOC","UNB-1.2":"3","UNB-2.1":"A"},"segments":[`
	)
	for content, want := range map[string][]string{
		orders: {
			envelope + `{"tag":"UNH","UNH-1.1":"1","UNH-2.1":"ORDERS"},{"tag":"BGM","BGM-1.1":"220","BGM-2.1":"Köln+1"}]}]`,
			envelope + `{"tag":"UNH","UNH-1.1":"2","UNH-2.1":"ORDERS"}]}]`,
		},
		strings.TrimSuffix(orders, "UNZ+2'"): nil,
	} {
		testkit.Bubble(t, func(t *testing.T) {
			dir, i := t.TempDir(), &importer{}
			start(t, "a", dir, i, `,"body":"edifact","file":{"settle":"0s","batch":1}`)
			write(t, filepath.Join(dir, "a.csv"), content)
			time.Sleep(time.Minute)
			wantCalls(t, i, want...)
			if want == nil {
				wantErrorFile(t, dir, "the file is incomplete")
			}
		})
	}
}
