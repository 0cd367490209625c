package operations_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/cli"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

const password = "correct horse battery"

func failure[T any](_ T, err error) error { return err }

func wantDetail(t *testing.T, err error, status int, detail string) {
	t.Helper()
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != status || !strings.Contains(p.Detail, detail) {
		t.Errorf("got %v, want %d with %q", err, status, detail)
	}
}

func as(n *nodetest.Node, token string) *client.Client {
	return nodetest.NewClient(n.T, n.Control, n.CA, token)
}

func secret(n int) string { return fmt.Sprintf("%040d", n) }

func renew(t *testing.T, n *nodetest.Node, me signinapi.Me, from int) (signinapi.Me, error) {
	t.Helper()
	return as(n, "").Call(t.Context(), signinapi.RenewSignInOp, wire.WithBody(signinapi.RenewSignIn{Account: me.Account, Renewal: secret(from), Next: secret(from + 1), Grant: me.Grant}))
}

func wantLocalSignIn(t *testing.T, n *nodetest.Node) {
	t.Helper()
	kittest.Must(n.API.Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "rescue", Role: odb.Admin, Password: password})))(t)
	kittest.Must(as(n, "").Call(t.Context(), signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Account: "rescue", Password: password, Token: true})))(t)
}

func company(p *testservers.OIDCProvider) string {
	return fmt.Sprintf(`{kind: identity, name: company, spec: {issuer: %q, client_id: %s, client_secret: %s, allow: [127.0.0.1], roles: {esb-admins: admin}}}`,
		p.Issuer, p.User, p.Password)
}

// authorize starts a flow on a node and lets the browser sign in.
func authorize(t *testing.T, n *nodetest.Node, browser *testservers.Browser) signinapi.FinishOIDC {
	t.Helper()
	flow := kittest.Must(as(n, "").StartOIDC(t.Context(), base.StartOIDC{Identity: "company", RedirectURI: "http://127.0.0.1:28183/oidc/callback", Renewable: true}))(t)
	return signinapi.FinishOIDC{Flow: flow.Flow, Response: browser.SignIn(flow.URL, "").RawQuery, Token: true, Renewal: secret(0)}
}

// restored returns a new cluster from a backup of n.
func restored(t *testing.T, n *nodetest.Node) *nodetest.Node {
	t.Helper()
	file := kittest.Must(os.Create(filepath.Join(t.TempDir(), "cluster.sbx")))(t)
	defer file.Close()
	kittest.Must(n.API.Backup(t.Context(), password, file))(t)
	dir := filepath.Join(testkit.DataDir(t), "restored")
	kittest.Must(recovery.Restore(t.Context(), recovery.RestoreConfig{
		File: file.Name(), Passphrase: password, Dir: dir,
		Values: map[string]string{"name": "restored", "traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false"},
	}))(t)
	return nodetest.Start(t, nodetest.Options{Dir: dir})
}

func TestOIDCAcrossNodesAndClusters(t *testing.T) {
	t.Parallel()
	provider, ctx := testservers.OIDC(t), t.Context()
	first := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"network": "bench", "odb": "replicated"}})
	first.Apply(company(provider))
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	other := nodetest.Start(t, nodetest.Options{})
	other.Apply(company(provider))
	ann := provider.Browser("ann")

	finish := authorize(t, first, ann)
	wantDetail(t, failure(as(other, "").Call(ctx, signinapi.FinishOIDCOp, wire.WithBody(finish))), http.StatusUnauthorized, "not started on this cluster")
	me := kittest.Must(as(second, "").Call(ctx, signinapi.FinishOIDCOp, wire.WithBody(finish)))(t)
	if me.Account != "company:ann" || me.Role != odb.Admin {
		t.Fatalf("signed in as %s with the role %s, want company:ann and admin", me.Account, me.Role)
	}
	wantDetail(t, failure(as(first, "").Call(ctx, signinapi.FinishOIDCOp, wire.WithBody(finish))), http.StatusUnauthorized, "already used")
	kittest.Must(as(first, me.Bearer).Call(ctx, definitionapi.CreateDefinitionOp, definitionapi.CreateDefinitionInput{Kind: "cache", Body: definitionapi.CreateDefinition{Name: "c", Spec: []byte("{}")}}))(t)
	testkit.Eventually(t, "the audit log names the person", func() bool {
		return len(kittest.Must(first.API.Call(ctx, auditapi.ListAudit, auditapi.ListAuditInput{Actor: "company:ann", Action: "createDefinition"}))(t).Items) == 1
	})

	elsewhere := authorize(t, other, ann)
	there := kittest.Must(as(other, "").Call(ctx, signinapi.FinishOIDCOp, wire.WithBody(elsewhere)))(t)
	if ann.Passwords != 1 {
		t.Errorf("the user entered the password %d times for two clusters, want once", ann.Passwords)
	}
	wantDetail(t, failure(as(first, there.Bearer).Call(ctx, signinapi.GetMe, wire.None{})), http.StatusUnauthorized, "not valid")
	wantDetail(t, failure(as(first, "").Call(ctx, signinapi.FinishOIDCOp, wire.WithBody(authorize(t, first, provider.Browser("bob"))))), http.StatusUnauthorized, "company:bob is in no group")

	// The provider rotates refresh tokens, so each renewal depends on the one before.
	me = kittest.Must(renew(t, first, me, 0))(t)
	me = kittest.Must(renew(t, second, me, 1))(t)
	copied := restored(t, other)
	kittest.Must(as(copied, kittest.Must(renew(t, copied, there, 0))(t).Bearer).Call(ctx, signinapi.GetMe, wire.None{}))(t)

	provider.SetGroups("ann", "staff")
	wantDetail(t, failure(renew(t, first, me, 2)), http.StatusUnauthorized, "is in no group")
	wantDetail(t, failure(as(second, me.Bearer).Call(ctx, signinapi.GetMe, wire.None{})), http.StatusUnauthorized, "not valid")

	reused := authorize(t, other, ann)
	reused.Response = regexp.MustCompile(`code=[^&]+`).FindString(elsewhere.Response) + "&" + regexp.MustCompile(`state=[^&]+`).FindString(reused.Response)
	wantDetail(t, failure(as(other, "").Call(ctx, signinapi.FinishOIDCOp, wire.WithBody(reused))), http.StatusUnauthorized, "invalid_grant")

	provider.Stop()
	wantDetail(t, failure(as(first, "").StartOIDC(ctx, base.StartOIDC{Identity: "company", Device: true})), http.StatusServiceUnavailable, "Local accounts still work")
	wantLocalSignIn(t, first)
}

// login runs signalbox login, and passes each line of its messages to react.
func login(t *testing.T, n *nodetest.Node, stdin string, react func(line string), args ...string) (code int, token, messages string) {
	t.Helper()
	target := []string{"login", "--url", n.Control, "--ca", n.CA}
	if slices.Contains(args, "--test") { // needs an administrator
		target = []string{"login", "--dir", n.Dir}
	}
	var stdout strings.Builder
	lines, stderr := io.Pipe()
	defer lines.Close()
	go func() {
		defer stderr.Close()
		code = cli.Main(t.Context(), cli.Env{
			Args: append(target, args...), Stdin: strings.NewReader(stdin), Stdout: &stdout, Stderr: stderr,
			LookupEnv: func(name string) (string, bool) {
				value, ok := map[string]string{"BROWSER": "true"}[name] // a program that opens nothing
				return value, ok
			},
		})
	}()
	for scanner := bufio.NewScanner(lines); scanner.Scan(); {
		messages += scanner.Text() + "\n"
		if react != nil {
			react(scanner.Text())
		}
	}
	return code, strings.TrimSpace(stdout.String()), messages
}

func TestLoginCommandWithOIDC(t *testing.T) {
	t.Parallel()
	provider, n := testservers.OIDC(t), nodetest.Start(t, nodetest.Options{})
	n.Apply(company(provider))
	var page string
	browse := func(user string) func(string) {
		return func(line string) {
			words := strings.Fields(line)
			if strings.HasPrefix(line, "Open "+provider.Issuer) {
				provider.Browser(user).SignIn(words[1], words[len(words)-1])
			} else if strings.HasPrefix(line, provider.Issuer) {
				page = provider.Browser(user).Complete(line)
			}
		}
	}
	for _, flag := range []string{"--device=false", "--device"} {
		code, token, messages := login(t, n, "", browse("ann"), "--identity", "company", flag)
		if me, err := as(n, token).Call(t.Context(), signinapi.GetMe, wire.None{}); code != 0 || err != nil || me.Account != "company:ann" || !strings.Contains(page, "You are signed in") {
			t.Errorf("%s: exit code %d, %+v, %v, page %q:\n%s", flag, code, me, err, page, messages)
		}
	}
	if code, token, messages := login(t, n, "", browse("bob"), "--identity", "company"); code == 0 || token != "" || !strings.Contains(messages, "in no group") || !strings.Contains(page, "failed") {
		t.Errorf("a user without a group: exit code %d, page %q:\n%s", code, page, messages)
	}
	if code, report, messages := login(t, n, "", browse("ann"), "--identity", "company", "--test"); code != 0 || !strings.Contains(report, "company:ann would get the role admin") {
		t.Errorf("--test: exit code %d:\n%s\n%s", code, report, messages)
	}
	if code, report, messages := login(t, n, "", browse("bob"), "--identity", "company", "--test"); code != 1 || !strings.Contains(report, "staff") || !strings.Contains(messages, "none of the user's groups") {
		t.Errorf("--test without a group: exit code %d:\n%s\n%s", code, report, messages)
	}
	for args, want := range map[string]string{"--identity typo": "one of company", "--identity company ann": "omit NAME", "ann --device": "requires --identity", "--test": "requires --identity"} {
		if code, _, messages := login(t, n, "", nil, strings.Fields(args)...); code == 0 || !strings.Contains(messages, want) {
			t.Errorf("login %s: exit code %d, want a failure with %q:\n%s", args, code, want, messages)
		}
	}
}
