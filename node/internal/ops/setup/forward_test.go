package setup

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/setup/forward"
	"signalbox.internal/node/wire/hostapi"
	"signalbox.internal/odb"
)

func TestForwardingReachesOnlyThePinnedHost(t *testing.T) {
	t.Parallel()
	h := startHost(t, t.TempDir())
	link := h.Link()
	if host, err := forward.Inspect(t.Context(), link.Text()); err != nil || host.Name == "" {
		t.Fatalf("got %+v, %v", host, err)
	}
	other := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("another server received a request") }))
	other.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	other.StartTLS()
	defer other.Close()
	for name, c := range map[string]struct{ url, ca, code, want string }{
		"wrong code":       {link.URLs[0], link.CA, "AAAA-AAAA-AAAA", "incorrect setup code"},
		"no code":          {link.URLs[0], link.CA, "", "has no code"},
		"wrong pin":        {link.URLs[0], strings.Repeat("0", 64), link.Code, "nothing was sent"},
		"not a setup host": {other.URL, cluster.Fingerprint(other.Certificate()), link.Code, "nothing was sent"},
		"path":             {link.URLs[0] + "/other", link.CA, link.Code, "invalid address"},
		"down":             {"https://" + testkit.Address(t), link.CA, link.Code, "cannot reach"},
	} {
		_, err := forward.Inspect(t.Context(), client.SetupLink{URLs: []string{c.url}, CA: c.ca, Code: c.code}.Text())
		if odb.KindOf(err) != odb.Invalid || statusOf(err) != 0 || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), link.Code) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
	if _, err := forward.Join(t.Context(), hostapi.ForwardSetup{Link: link.Text(), Setup: newCluster()}); err == nil || config.Exists(h.cfg.Dir) {
		t.Errorf("init was forwarded: %v", err)
	}
}
