package operations_test

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

func TestActiveDirectoryRecipe(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	if os.Geteuid() != 0 {
		testkit.Missing(t, "a domain controller requires root")
	}
	if !ownnet.Inside(t) {
		return
	}
	const first = "First-s3cret"
	dc, ctx, roots := testservers.SambaDC(t), t.Context(), x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(dc.CA))
	var admin *goldap.Conn
	testkit.Succeeds(t, func() (err error) {
		admin, err = goldap.DialURL("ldaps://"+dc.Host, goldap.DialWithTLSConfig(&tls.Config{RootCAs: roots}))
		return err
	})
	defer admin.Close()
	kittest.Must(0, admin.Bind(dc.User, dc.Password))(t)
	dn := func(name string) string { return "CN=" + name + ",CN=Users," + dc.Database }
	encode := func(password string) string {
		return strings.Join(strings.Split(`"`+password+`"`, ""), "\x00") + "\x00"
	}
	add := func(name string, attributes map[string][]string) {
		request := goldap.NewAddRequest(dn(name), nil)
		request.Attribute("sAMAccountName", []string{name})
		for attribute, values := range attributes {
			request.Attribute(attribute, values)
		}
		kittest.Must(0, admin.Add(request))(t)
	}
	set := func(dn, attribute, value string) {
		request := goldap.NewModifyRequest(dn, nil)
		request.Replace(attribute, []string{value})
		kittest.Must(0, admin.Modify(request))(t)
	}
	for name := range strings.FieldsSeq("reader ann reset expired stale disabled locked") {
		add(name, map[string][]string{"objectClass": {"user"}, "userPrincipalName": {name + "@example.test"}, "userAccountControl": {"512"}, "unicodePwd": {encode(first)}})
	}
	add("team", map[string][]string{"objectClass": {"group"}, "member": {dn("ann")}})
	add("esb-admins", map[string][]string{"objectClass": {"group"}, "member": {dn("team")}})

	page := kittest.Must(os.ReadFile("../../../docs/reference/identity-providers.md"))(t)
	recipe := regexp.MustCompile("(?s)## Active Directory\n.*?```yaml\n(.*?)```").FindStringSubmatch(string(page))[1]
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply(fmt.Sprintf(`{kind: outgoing, name: directory, spec: {type: ldap, host: 127.0.0.1, port: %d, allow: [127.0.0.1], username: reader@example.test,
  password: %s, tls: {mode: required, ca: %q}, ldap: {base_dn: %q}}}
---
%s`, dc.TLSPort, first, dc.CA, dc.Database, strings.ReplaceAll(recipe, "DC=com", "DC=test")))
	signIn := func(name, renewal string) signinapi.Me {
		return kittest.Must(as(n, "").Call(ctx, signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Identity: "corp", Account: name, Password: first, Token: true, Renewal: renewal})))(t)
	}
	test := func(name, password string) signinapi.SignInReport {
		return kittest.Must(n.API.TestSignIn(ctx, "corp", signinapi.TestSignIn{Account: name, Password: password}))(t)
	}
	for name, want := range map[string]odb.Role{"ann": odb.Admin, "ann@example.test": odb.Admin, `EXAMPLE\ann`: odb.Admin, "reader": odb.Viewer} {
		if me := signIn(name, ""); me.Role != want {
			t.Errorf("%s has the role %s, want %s", name, me.Role, want)
		}
	}
	set(dn("team"), "member", dn("Domain Users"))
	if report := test("reader", first); report.Role != odb.Admin {
		t.Errorf("with a nested primary group, got %+v, want admin", report)
	}

	for name, tc := range map[string][3]string{
		"reset":    {"unicodePwd", encode("Second-s3cret"), "password was changed"},
		"expired":  {"accountExpires", "132000000000000000", "account has expired"},
		"stale":    {"pwdLastSet", "0", "must be changed"},
		"disabled": {"userAccountControl", "514", "is disabled"},
	} {
		me := kittest.Must(renew(t, n, signIn(name, secret(0)), 0))(t)
		set(dn(name), tc[0], tc[1])
		wantDetail(t, failure(renew(t, n, me, 1)), http.StatusUnauthorized, tc[2])
		wantDetail(t, failure(as(n, me.Bearer).Call(ctx, signinapi.GetMe, wire.None{})), http.StatusUnauthorized, "not valid")
	}

	me := signIn("locked", secret(0))
	set(dc.Database, "lockoutThreshold", "1")
	test("locked", "mistyped")
	if report := test("locked", first); !strings.Contains(report.Error, "locked out") {
		t.Errorf("got %+v, want a lockout", report)
	}
	wantDetail(t, failure(renew(t, n, me, 0)), http.StatusServiceUnavailable, "locked out")
	set(dn("locked"), "lockoutTime", "0")
	kittest.Must(renew(t, n, me, 0))(t)
}
