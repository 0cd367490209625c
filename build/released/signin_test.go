package released_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"signalbox.internal/app"
	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
)

// TestRenewableSignIn has today's app renew a released sign-in at today's node, without the password.
func TestRenewableSignIn(t *testing.T) {
	t.Parallel()
	for _, release := range releasesWith(t, "rollout.tar.gz") {
		root := testkit.DataDir(t)
		must(t, extract(filepath.Join(release, "rollout.tar.gz"), root))
		dir := filepath.Join(root, "sites", "Staging")
		must(t, os.Remove(filepath.Join(dir, "data", "clock.json"))) // see startToday
		// The app verifies certificates by the system clock, so the token moves instead. At three
		// days old, it can be renewed but not used.
		execute(t, filepath.Join(dir, "odb.sqlite"), fmt.Sprintf(`
			UPDATE odb_token SET at_us = %[1]d, expires_us = expires_us - at_us + %[1]d
			WHERE note = 'renewable sign-in'`, time.Now().Add(-72*time.Hour).UnixMicro()))
		appendSettings(t, dir, freePorts)
		n := nodetest.Start(t, nodetest.Options{Dir: dir})
		before := renewableToken(t, n)

		// The app rejects this node for its other clusters, which have other CAs.
		clusters := filepath.Join(root, "desktop", "clusters.json")
		must(t, os.WriteFile(clusters, regexp.MustCompile(`https://[^"]+`).ReplaceAll(readFile(t, clusters), []byte(n.Control)), 0o600))
		call := openApp(t, filepath.Dir(clusters), time.Until(releaseDate(t, release)))
		must(t, call("POST", "vault/unlock", `{"passphrase":"`+passphrase+`"}`, new(any)))
		var rollouts api.List[app.Rollout]
		if err := call("GET", "rollouts", "", &rollouts); err != nil || len(rollouts.Items) != 1 {
			t.Fatalf("%s: the rollouts are %+v, %v, want one", release, rollouts.Items, err)
		}
		var me signinapi.Me
		testkit.Succeeds(t, func() error { return call("GET", "clusters/"+rollouts.Items[0].Source.Cluster+"/v1/me", "", &me) })
		if after := renewableToken(t, n); me.Account != "admin" || me.Token != before.ID || !after.Created.After(before.Created) {
			t.Errorf("%s: the token changed from %+v to %+v and the app uses %+v, want a renewed token of admin", release, before, after, me)
		}
	}
}

// renewableToken returns the only renewable token.
func renewableToken(t *testing.T, n *nodetest.Node) accessapi.Token {
	t.Helper()
	tokens, err := n.API.List(t.Context(), accessapi.ListTokens, wire.None{})
	must(t, err)
	var found []accessapi.Token
	for _, token := range tokens {
		if token.Note == "renewable sign-in" {
			found = append(found, token)
		}
	}
	if len(found) != 1 {
		t.Fatalf("the tokens are %+v, want one that is renewable", tokens)
	}
	return found[0]
}

// openApp runs the desktop app with a shifted clock, and returns a function that calls its API.
func openApp(t *testing.T, dir string, shift time.Duration) func(method, path, body string, out any) error {
	t.Helper()
	a, err := app.Open(app.Config{
		Dir: dir, Log: slog.New(slog.DiscardHandler), Now: func() time.Time { return time.Now().Add(shift) },
		Keyring: noKeyring{},
	})
	must(t, err)
	done := make(chan error, 1)
	go func() { done <- a.Run(t.Context()) }()
	t.Cleanup(func() { must(t, <-done) })
	return func(method, path, body string, out any) error {
		r, w := httptest.NewRequestWithContext(t.Context(), method, "/api/"+path, strings.NewReader(body)), httptest.NewRecorder()
		r.Header.Set("Content-Type", "application/json")
		if a.Handler().ServeHTTP(w, r); w.Code != http.StatusOK {
			return fmt.Errorf("%s %s returned %d %s", method, path, w.Code, w.Body)
		}
		return json.Unmarshal(w.Body.Bytes(), out)
	}
}

// noKeyring prevents the app from probing the user's own keyring.
type noKeyring struct{}

func (noKeyring) Get(string) (string, error) { return "", errors.ErrUnsupported }
func (noKeyring) Set(string, string) error   { return errors.ErrUnsupported }
func (noKeyring) Delete(string) error        { return errors.ErrUnsupported }
