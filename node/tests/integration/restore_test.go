package integration_test

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/statusapi"
)

const notesCode = `import { service } from "@signalbox/sdk";
export const note = service({ name: "note", handle(ctx, text: any) {
  const db = ctx.conn.sql("notes");
  if (text) db.exec("INSERT INTO notes VALUES (:text)", { text });
  return db.query("SELECT text FROM notes").map((row: any) => row.text).join();
} });`

// note stores a text in the SQLite database of a node, unless it is empty, and returns all texts in it.
func (s *site) note(n *nodetest.Node, text string) (all string) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		got, err := n.API.Invoke(s.t.Context(), "note", fmt.Appendf(nil, "%q", text), "")
		all = string(got.Body)
		return err
	})
	return all
}

func TestBackupHasTheDatabasesOfAllNodes(t *testing.T) {
	t.Parallel()
	shared := map[string]string{"data_folder": testkit.DataDir(t)}
	s := newSiteWith(t, nodetest.Options{Settings: map[string]string{"odb": "replicated"}})
	s.Apply(`{kind: outgoing, name: notes, spec: {type: sql, driver: sqlite, database: notes.db, init: ["CREATE TABLE IF NOT EXISTS notes (text)"]}}`)
	s.Deploy("notes", notesCode)
	token := s.JoinToken(joinapi.CreateJoinToken{Uses: 2}).Token
	second, third := nodetest.Join(t, "second", token, shared), nodetest.Join(t, "third", token, shared)
	kittest.AwaitMembers(t, s.Node, second, third)
	s.note(s.Node, "own folder")
	s.note(second, "shared folder")
	backUp := func() (backupapi.Backup, error) { return s.API.Backup(t.Context(), "a long passphrase", io.Discard) }
	s.becomes("omitted once all nodes have announced their features", "", func() (any, error) {
		made, err := backUp()
		return made.OmittedDatabases, err
	})

	restored, done := s.restoredCopy(recovery.RestoreConfig{Values: map[string]string{"name": "second"}})
	kittest.WantText(t, s.note(restored.Node, ""), "shared folder")
	var states []string
	for _, d := range done.Databases {
		states = append(states, d.Node+" "+d.State)
	}
	s.equal("the databases", states, []string{s.Name + " duplicate", "second restored"})

	s.must(third.Stop())
	kittest.WantText(t, kittest.Must(backUp())(t).OmittedDatabases, "node third")
	s.becomes("the status names the omitted node", "true", func() (any, error) { // it has no backup during an election
		status, err := s.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		return status.LastBackup != nil && strings.Contains(status.LastBackup.OmittedDatabases, "node third"), err
	})
}

// rotatingProvider records the refresh tokens that it receives, and replaces those that start with "rotating".
type rotatingProvider struct {
	mu       sync.Mutex
	received []string
}

func (p *rotatingProvider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	token := r.FormValue("refresh_token")
	if token == "" { // a request to the API
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.received = append(p.received, token)
	if strings.HasPrefix(token, "rotating") {
		token += "+"
	}
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, `{"access_token": "access-%d", "refresh_token": %q, "expires_in": 3600}`, len(p.received), token)
}

// take returns the tokens since the previous call.
func (p *rotatingProvider) take() (tokens []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	tokens, p.received = slices.Clone(p.received), nil
	return tokens
}

func TestTestCopySendsNoConfiguredRefreshToken(t *testing.T) {
	t.Parallel()
	s, provider := newSiteWith(t, nodetest.Options{}), &rotatingProvider{}
	url := kittest.Serve(t, provider)
	// use configures a token for a client, and returns the cause with which a ping fails.
	use := func(on *site, clientID, token string) *base.Cause {
		on.Apply(fmt.Sprintf(`
- {kind: security, name: login, spec: {type: oauth2, grant: refresh_token, token_url: %[1]q, token_allow: [127.0.0.1], client_id: %q, client_secret: secret, refresh_token: %q}}
- {kind: outgoing, name: api, spec: {url: %[1]q, allow: [127.0.0.1], security: login, ping_every: 0s}}`, url, clientID, token))
		return kittest.Must(on.API.Call(t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "api"}))(t).Cause
	}
	use(s, "app", "static")
	use(s, "app", "rotating")
	s.Apply(fmt.Sprintf(`{kind: security, name: unused, spec: {type: oauth2, grant: refresh_token, token_url: %q, client_id: app, client_secret: secret, refresh_token: unused}}`, url))
	s.equal("the original's tokens", provider.take(), []string{"static", "rotating"})

	testCopy, done := s.restoredCopy(recovery.RestoreConfig{})
	s.equal("the definitions that the restore lists", done.SignIns, []string{"login", "unused"})
	for _, token := range []string{"rotating", "rotating+", "static", "unused"} {
		s.equal("asks to replace "+token, use(testCopy, "changed", token).Is(base.CauseRefreshTokenCopied), true)
	}
	use(testCopy, "changed", "own")
	s.equal("the copy's tokens", provider.take(), []string{"own"})

	replacement, _ := s.restoredCopy(recovery.RestoreConfig{ReplaceCluster: true})
	use(replacement, "changed", "rotating")
	s.equal("the replacement's tokens", provider.take(), []string{"rotating+"})
}
