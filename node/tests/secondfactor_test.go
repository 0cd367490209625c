package tests_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/signinapi"
)

// authenticator is the account ann with its enrollment. Its codes come from oathtool.
type authenticator struct {
	base.Enrollment
	t *testing.T
}

const annsPassword = "correct horse battery"

// enrollAnn creates ann and enrolls her with the code of the current time step.
func enrollAnn(t *testing.T, n *nodetest.Node) authenticator {
	t.Helper()
	if _, err := exec.LookPath("oathtool"); err != nil {
		testkit.Missing(t, "oathtool is not installed")
	}
	if _, err := n.API.Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "ann", Role: "admin", Password: annsPassword})); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error { // until every member has announced its features
		_, err := n.API.Call(t.Context(), accessapi.RequireSecondFactorOp, wire.WithNameAndBody("ann", accessapi.RequireSecondFactor{Required: true}))
		return err
	})
	a := authenticator{t: t}
	p := a.rejected(a.signIn(n, ""), http.StatusUnauthorized)
	a.Enrollment = *p.Enrollment
	a.accepted(a.signIn(n, a.code(0)))
	return a
}

func (a authenticator) code(ahead time.Duration) string {
	a.t.Helper()
	out, err := exec.CommandContext(a.t.Context(), "oathtool", "--totp", "--base32", fmt.Sprintf("--now=@%d", time.Now().Add(ahead).Unix()), a.Key).Output()
	if err != nil {
		a.t.Fatalf("oathtool: %v", err)
	}
	return strings.TrimSpace(string(out))
}

func (a authenticator) signIn(n *nodetest.Node, code string) error {
	_, err := nodetest.NewClient(a.t, n.Control, n.CA, "").Call(a.t.Context(), signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Account: "ann", Password: annsPassword, Code: code, Ticket: a.Ticket}))
	return err
}

func (a authenticator) accepted(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

func (a authenticator) rejected(err error, status int) *api.Problem {
	a.t.Helper()
	p, ok := errors.AsType[*api.Problem](err)
	if !ok || p.Status != status {
		a.t.Fatalf("got %v, want the status %d", err, status)
	}
	return p
}

func TestSecondFactorInAReplicatedCluster(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"network": "bench", "odb": "replicated", "cluster": "acme", "service_memory": "48MiB"}})
	nodes := []*nodetest.Node{first, nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)}
	kittest.AwaitMembers(t, nodes...)
	ann := enrollAnn(t, first)
	for _, code := range []string{ann.code(30 * time.Second), ann.RecoveryCodes[0]} {
		var wg sync.WaitGroup
		var accepted atomic.Int32
		for _, n := range nodes {
			wg.Go(func() {
				if ann.signIn(n, code) == nil {
					accepted.Add(1)
				}
			})
		}
		wg.Wait()
		if accepted.Load() != 1 {
			t.Fatalf("%d nodes accepted %s, want one", accepted.Load(), code)
		}
	}

	if r, err := onePart(t.Context(), first.API, ""); err != nil || !r.Finished || len(r.Failed) > 0 {
		t.Fatalf("rotate keys: %+v, %v", r, err)
	}
	_, err := first.API.Call(t.Context(), keyapi.ForgetKeysOp, wire.WithBody(keyapi.ForgetKeys{}))
	ann.accepted(err)
	ann.accepted(ann.signIn(nodes[1], ann.RecoveryCodes[1]))

	var archive bytes.Buffer
	_, err = first.API.Backup(t.Context(), phrase, &archive)
	ann.accepted(err)
	file := filepath.Join(t.TempDir(), "acme.sbx")
	ann.accepted(os.WriteFile(file, archive.Bytes(), 0o600))
	restored := restoreFrom(t, file, "", &logText{})
	ann.rejected(ann.signIn(restored, ""), http.StatusUnauthorized)
	ann.rejected(ann.signIn(restored, ann.RecoveryCodes[1]), http.StatusUnauthorized)
	ann.accepted(ann.signIn(restored, ann.RecoveryCodes[2]))
}

func TestSecondFactorSurvivesODBOutageAndKeyReplacement(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	file := filepath.Join(n.Dir, "odb.sqlite")
	ann := enrollAnn(t, n)
	mustRename(t, file, file+".away")
	odbState(t, n, "behind")
	code := ann.code(30 * time.Second)
	ann.rejected(ann.signIn(n, ""), http.StatusUnauthorized)
	ann.rejected(ann.signIn(n, ann.RecoveryCodes[0]), http.StatusServiceUnavailable)
	ann.accepted(ann.signIn(n, code))
	ann.rejected(ann.signIn(n, code), http.StatusUnauthorized)
	mustRename(t, file+".away", file)
	odbState(t, n, "up")
	ann.rejected(ann.signIn(n, code), http.StatusUnauthorized)

	replaceKeys(t, n, keyapi.ReplaceKeys{})
	_, err := nodetest.NewClient(t, n.Control, n.CA, n.Token).Call(t.Context(), keyapi.ForgetKeysOp, wire.WithBody(keyapi.ForgetKeys{}))
	ann.accepted(err)
	ann.accepted(ann.signIn(n, ann.RecoveryCodes[0]))
}
