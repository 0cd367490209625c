package operations_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

// activeDirectorySchema has the attributes of Active Directory that sign-in reads.
const activeDirectorySchema = `attributetype ( 1.2.840.113556.1.4.8 NAME 'userAccountControl' SYNTAX 1.3.6.1.4.1.1466.115.121.1.27 )
attributetype ( 1.2.840.113556.1.4.221 NAME 'sAMAccountName' SUP name )`

func person(cn, attributes string) string {
	return fmt.Sprintf("dn: cn=%s,ou=people,dc=example,dc=com\nobjectClass: person\nobjectClass: extensibleObject\nsn: x\nuserPassword: %s\n%s\n\n", cn, password, attributes)
}

func group(dn string, members ...string) string {
	return "dn: " + dn + ",dc=example,dc=com\nobjectClass: groupOfNames\nmember: cn=nobody\nmember: cn=" +
		strings.Join(members, ",ou=people,dc=example,dc=com\nmember: cn=") + ",ou=people,dc=example,dc=com\n\n"
}

func TestLDAP(t *testing.T) {
	t.Parallel()
	directory := testservers.Slapd(t, activeDirectorySchema, "dn: ou=groups,dc=example,dc=com\nobjectClass: organizationalUnit\n\n"+
		person("Ann (IT)", "uid: ann")+person("Bob", "uid: bob")+person("Carl", "sAMAccountName: carl\nuserAccountControl: 512")+
		person("Dora", "sAMAccountName: dora\nuserAccountControl: 514")+person("Twin 1", "uid: twin")+person("Twin 2", "uid: twin")+
		group("cn=ESB-Admins,ou=groups", "Ann (IT)", "Dora", "Twin 1", "Twin 2")+group("cn=staff,ou=groups", "Ann (IT)", "Carl")+group("cn=esb-admins,ou=people", "Bob"))
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	n.Apply(fmt.Sprintf(`{kind: outgoing, name: dir, spec: {type: ldap, host: 127.0.0.1, port: %d, allow: [127.0.0.1], username: %q, password: %s,
  tls: {mode: starttls, ca: %q}, ldap: {base_dn: %q}}}
---
{kind: identity, name: corp, spec: {type: ldap, connection: dir, group_base: "ou=groups,dc=example,dc=com",
  roles: {esb-admins: admin, "CN=Staff, OU=groups,DC=example,DC=com": support}}}`, directory.Port, directory.User, directory.Password, directory.CA, directory.Database))
	signIn := func(name, password string) (signinapi.Me, error) {
		return as(n, "").Call(ctx, signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Identity: "corp", Account: name, Password: password, Token: true, Renewal: secret(0)}))
	}

	ann, carl := kittest.Must(signIn("ANN", password))(t), kittest.Must(signIn(`EXAMPLE\carl`, password))(t)
	if ann.Account != "corp:ann" || ann.Role != odb.Admin || carl.Account != "corp:carl" || carl.Role != odb.Support {
		t.Fatalf("signed in as %s (%s) and %s (%s), want corp:ann (admin) and corp:carl (support)", ann.Account, ann.Role, carl.Account, carl.Role)
	}
	code, token, messages := login(t, n, password+"\n", nil, "ann", "--identity", "corp")
	if me, err := as(n, token).Call(ctx, signinapi.GetMe, wire.None{}); code != 0 || err != nil || me.Account != "corp:ann" {
		t.Errorf("signalbox login: exit code %d, %+v, %v:\n%s", code, me, err, messages)
	}
	for user, want := range map[string]string{"ann": "corp:ann would get the role admin", "bob": "check group_base", "dora": "the account is disabled", "twin": "matches 2 entries"} {
		if code, report, messages := login(t, n, password+"\n", nil, user, "--identity", "corp", "--test"); (code == 0) != (user == "ann") || !strings.Contains(report+messages, want) {
			t.Errorf("--test as %s: exit code %d, want %q:\n%s\n%s", user, code, want, report, messages)
		}
	}
	const incorrect = "incorrect account name or password"
	rejected := map[string][3]string{
		"empty password":     {"ann", "", "the password is empty"},
		"wrong password":     {"ann", "wrong", incorrect},
		"wildcard":           {"an*", password, incorrect},
		"filter syntax":      {"x)(uid=ann", password, incorrect},
		"ambiguous":          {"twin", password, incorrect},
		"disabled":           {"dora", password, incorrect},
		"group out of place": {"bob", password, "corp:bob is in no group"},
	}
	for name, tc := range rejected {
		t.Run(name, func(t *testing.T) {
			wantDetail(t, failure(signIn(tc[0], tc[1])), http.StatusUnauthorized, tc[2])
		})
	}
	if entries := kittest.Must(n.API.Call(ctx, auditapi.ListAudit, auditapi.ListAuditInput{Action: "signIn", Outcome: string(odb.AuditRefused)}))(t).Items; len(entries) != len(rejected) {
		t.Errorf("the audit log has %d rejections, want %d: %+v", len(entries), len(rejected), entries)
	}

	directory.Stop()
	wantDetail(t, failure(signIn("ann", password)), http.StatusServiceUnavailable, "Local accounts still work")
	wantDetail(t, failure(renew(t, n, ann, 0)), http.StatusServiceUnavailable, "corp is unavailable")
	kittest.Must(as(n, ann.Bearer).Call(ctx, signinapi.GetMe, wire.None{}))(t)
	if report := kittest.Must(n.API.TestSignIn(ctx, "corp", signinapi.TestSignIn{Account: "ann", Password: password}))(t); !strings.Contains(report.Error, "refused") {
		t.Errorf("the test reports %+v, want a refused connection", report)
	}
	wantLocalSignIn(t, n)
	directory.Start()
	testkit.Succeeds(t, func() error { return failure(renew(t, n, ann, 0)) })

	admin := kittest.Must(goldap.DialURL("ldap://" + directory.Address()))(t)
	defer admin.Close()
	leave := goldap.NewModifyRequest("cn=esb-admins,ou=groups,dc=example,dc=com", nil)
	leave.Delete("member", []string{"cn=Ann (IT),ou=people,dc=example,dc=com"})
	for _, err := range []error{admin.Bind(directory.User, directory.Password), admin.Modify(leave), admin.Del(goldap.NewDelRequest("cn=Carl,ou=people,dc=example,dc=com", nil))} {
		kittest.Must(0, err)(t)
	}
	if me := kittest.Must(renew(t, n, ann, 1))(t); me.Role != odb.Support {
		t.Errorf("after leaving the group, the role is %s, want support", me.Role)
	}
	wantDetail(t, failure(renew(t, n, carl, 0)), http.StatusUnauthorized, "no longer in the directory")
	wantDetail(t, failure(as(n, carl.Bearer).Call(ctx, signinapi.GetMe, wire.None{})), http.StatusUnauthorized, "not valid")
}
