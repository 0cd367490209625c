package http_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/connectortest"
	httpconnector "signalbox.internal/node/internal/connector/http"
	"signalbox.internal/node/service"
)

func TestSlowLinks(t *testing.T) {
	t.Parallel()
	payload := strings.Repeat("x", connectortest.SlowPayload)
	for name, args := range map[string]string{"upload": `"method":"POST","text":"` + payload + `"`, "download": `"method":"GET"`} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			connectortest.CheckSlowLinks(t, func(ctx context.Context, t *testing.T, link connectortest.SlowLink) *service.Error {
				t.Helper()
				peer := connectortest.Peer(t, func(w http.ResponseWriter, r *http.Request) {
					w.Header().Set("Content-Type", "text/plain")
					if r.Method == http.MethodGet {
						_, _ = io.WriteString(w, payload)
					} else if n, _ := io.Copy(io.Discard, r.Body); n != int64(len(payload)) {
						w.WriteHeader(http.StatusBadRequest)
					}
				})
				url := fmt.Sprintf("http://127.0.0.1:%d", link.Port(t, peer.Listener.Addr().String()))
				b := connectortest.New(t, httpconnector.Connector{})
				b.Put(connectortest.Specs{"c": connectortest.HTTPSpec(url, fmt.Sprintf(`,"retries":0,"timeout":%q`, connectortest.SlowTimeout))})
				result, err := b.Do(ctx, "http.request", `{"connection":"c",`+args+`}`)
				if err == nil && (!strings.HasPrefix(result, `{"status":200`) || name == "download" && !strings.Contains(result, payload)) {
					t.Errorf("the transfer is incomplete: %.100s", result)
				}
				return err
			})
		})
	}
}
