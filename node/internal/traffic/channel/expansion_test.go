package channel_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/payload/xlsx/xlsxtest"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/service"
)

func compressed(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return b.String()
}

// Each body is short, but expands to more than half of the budget. The requests therefore run one
// at a time, and none of them starves while the others wait too.
func TestMemoryIsReservedByExpansion(t *testing.T) {
	t.Parallel()
	elements := "<l>" + strings.Repeat("<v>1</v>", 8000) + "</l>"
	envelope := `<Envelope xmlns="http://schemas.xmlsoap.org/soap/envelope/"><Body>` + elements + "</Body></Envelope>"
	for name, tc := range map[string]struct{ setting, mime, encoding, body string }{
		"workbook": {"xlsx", "application/zip", "", string(xlsxtest.Workbook(slices.Repeat([][]string{{strings.Repeat("x", 1000)}}, 300)))},
		"XML":      {"auto", "text/xml", "", elements},
		"SOAP":     {"soap", "text/xml", "", envelope},
		"gzip":     {"xml", "text/xml", "gzip", compressed(elements)},
		"CSV":      {"csv", "text/csv", "", strings.Repeat("x", 1000) + "\n" + strings.Repeat("1\n", 500)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testkit.Bubble(t, func(t *testing.T) {
				var running atomic.Int32
				slow := svc{name: "slow", handle: func(context.Context, *service.Call) ([]byte, error) {
					defer running.Add(-1)
					if n := running.Add(1); n > 1 {
						t.Errorf("%d calls run at a time", n)
					}
					time.Sleep(100 * time.Millisecond)
					return []byte("{}"), nil
				}}
				c, _ := newChainWith(t, channel.Config{BodyMemory: 4 << 20}, service.Compiled("test", slow),
					ch("a", `"method":"POST","path":"/a","service":"slow","body":"`+tc.setting+`"`))
				r, _ := servePipes(t, c)
				var all sync.WaitGroup
				for range 8 {
					all.Go(func() {
						if a := r.do("POST", "/a", tc.body, "Content-Type", tc.mime, "Content-Encoding", tc.encoding); a.status != http.StatusOK {
							t.Errorf("got %d %s", a.status, a.body)
						}
					})
				}
				all.Wait()
			})
		})
	}
}

func TestExpandedBodyNamesItsLimit(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newSmallRig(t, 64<<20, []service.Service{input}, ch("a", `"method":"POST","path":"/a","service":"input","body":"xlsx"`))
	var header []string
	for i := range 1000 {
		header = append(header, strings.Repeat("x", i/26+1)+string(rune('A'+i%26)))
	}
	for want, rows := range map[string][][]string{
		"1000000 fields":         append([][]string{header}, slices.Repeat([][]string{{"1"}}, 1001)...),
		"16777216 bytes of JSON": slices.Repeat([][]string{{strings.Repeat("x", 30_000)}}, 3000),
	} {
		if a := r.do("POST", "/a", string(xlsxtest.Workbook(rows))); a.status != http.StatusRequestEntityTooLarge || !strings.Contains(a.body, want) {
			t.Errorf("got %d %s, want 413 with %q", a.status, a.body, want)
		}
	}
}
