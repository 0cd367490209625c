package cli_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

func TestOAuthGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash", "openssl")
	binary, err := exec.LookPath("signalbox") // provided by testscript
	if err != nil {
		t.Fatal(err)
	}
	var seen sync.Map
	// One server is the provider, the API and the proxy.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		seen.Store(r.FormValue("grant_type")+r.FormValue("client_assertion_type")+r.Header.Get("Proxy-Authorization"), true)
		fmt.Fprint(w, `{"access_token":"token"}`)
	}))
	t.Cleanup(server.Close)
	dir := t.TempDir()
	nodetest.Up(t, binary, filepath.Join(dir, "signalbox-data"))
	typed(t, dir, strings.NewReplacer(
		"token_url=https://login.shop.example", "token_allow=127.0.0.1 token_url="+server.URL,
		"url=https://api.shop.example", "allow=127.0.0.1 url="+server.URL,
		"http://10.0.0.8:3128", server.URL, "10.0.0.8", "127.0.0.1",
	).Replace(guideBlocks(t, "../reference/oauth.md", "sh")))
	for _, want := range []string{
		"client_credentials", "refresh_token", "password", "urn:ietf:params:oauth:grant-type:jwt-bearer",
		"client_credentialsurn:ietf:params:oauth:client-assertion-type:jwt-bearer", "Basic c2lnbmFsYm94OmNoYW5nZS1tZQ==",
	} {
		if _, ok := seen.Load(want); !ok {
			t.Errorf("the server received no request with %s", want)
		}
	}
}
