package abandoned

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

func TestGuard(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		protocol   int
		delay      time.Duration // before the handler reads
		disconnect bool          // reported only after the body was read, as by net/http
		want       error
		took       time.Duration
	}{
		"prompt":             {protocol: 1},
		"delayed":            {protocol: 1, delay: time.Second, took: detectWithin},
		"delayed, abandoned": {protocol: 1, delay: time.Second, disconnect: true, want: context.Canceled, took: time.Millisecond},
		"delayed, HTTP/2":    {protocol: 2, delay: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testkit.Bubble(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				r := httptest.NewRequestWithContext(ctx, http.MethodPost, "/", strings.NewReader("change"))
				r.ProtoMajor = c.protocol
				var text []byte
				var err error
				var took time.Duration
				Guard(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
					<-time.After(c.delay) // the delay is the subject
					if c.disconnect {
						time.AfterFunc(time.Millisecond, cancel)
					}
					start := time.Now()
					text, err = io.ReadAll(r.Body)
					_, _ = io.Copy(io.Discard, r.Body) // does not wait again
					took = time.Since(start)
				})).ServeHTTP(httptest.NewRecorder(), r)
				if !errors.Is(err, c.want) || took != c.took || err == nil && string(text) != "change" {
					t.Errorf("read %q in %v with error %v, want %v and error %v", text, took, err, c.took, c.want)
				}
			})
		})
	}
}
