package ldap_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/ldap"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	people = "ou=people,dc=example,dc=com"
	plain  = `,"tls":{"mode":"none"}`
	base   = `,"ldap":{"base_dn":"dc=example,dc=com"}`
	admin  = `,"username":"cn=admin,dc=example,dc=com","password":"admin-s3cret"`
	reader = `,"username":"uid=u0,` + people + `","password":"u0-s3cret"`
)

// users returns the entries u0, u1 and so on.
func users(n int) string {
	var ldif strings.Builder
	for i := range n {
		fmt.Fprintf(&ldif, "dn: uid=u%[1]d,%s\nobjectClass: inetOrgPerson\nuid: u%[1]d\ncn: User %[1]d\nsn: User\nuserPassword: u%[1]d-s3cret\n\n", i, people)
	}
	return ldif.String()
}

var password = regexp.MustCompile(`"password":"([^"]*)"`)

// put defines the connection, and moves its password to the vault.
func put(b *connectortest.Box, spec string) {
	b.T.Helper()
	if m := password.FindStringSubmatch(spec); m != nil {
		b.Vault["PW"], spec = m[1], strings.Replace(spec, m[0], `"password":{"ref":"env:PW"}`, 1)
	}
	b.Put(connectortest.Specs{"d": spec})
}

// open defines the connection d with further members of its spec.
func open(t *testing.T, port int, more string) *connectortest.Box {
	t.Helper()
	b := connectortest.New(t, ldap.Connector{})
	put(b, fmt.Sprintf(`{"type":"ldap","host":"127.0.0.1","port":%d,"allow":["127.0.0.0/8"]%s}`, port, more))
	return b
}

func args(members string) string { return `{"connection":"d",` + members + `}` }

type result struct {
	Entries []struct {
		DN         string
		Attributes map[string][]string
		Binary     map[string][][]byte
	}
	Referrals []string
}

func search(t *testing.T, b *connectortest.Box, members string) (r result) {
	t.Helper()
	if err := json.Unmarshal([]byte(b.Must("ldap.search", args(members))), &r); err != nil {
		t.Fatal(err)
	}
	return r
}

func want(t *testing.T, b *connectortest.Box, operation, members, result string) {
	t.Helper()
	if got := b.Must(operation, args(members)); got != result {
		t.Errorf("%s %s = %s, want %s", operation, members, got, result)
	}
}

func TestSearchIsPagedAndLimited(t *testing.T) {
	t.Parallel()
	s := testservers.Slapd(t, "sizelimit size.soft=100 size.hard=100 size.pr=100 size.prtotal=unlimited\n"+
		`limits dn.exact="uid=u1,`+people+`" size=100 size.prtotal=100`, users(1050))
	const all = `"filter":"(sn=User)","attributes":["uid"]`
	settings := func(more string) string {
		return plain + `,"ldap":{"base_dn":"dc=example,dc=com","page_size":100` + more + `}`
	}
	b := open(t, s.Port, reader+settings(""))
	seen := map[string]bool{}
	for _, e := range search(t, b, all+`,"max":1050`).Entries {
		seen[e.Attributes["uid"][0]] = true
	}
	if len(seen) != 1050 {
		t.Errorf("found %d different users, want 1050", len(seen))
	}
	b.Refused("ldap.search", args(all+`,"max":1049`), service.CodeTooLarge, "more than 1049 entries")
	want(t, b, "ldap.search", `"filter":"uid=none"`, `{"entries":[],"referrals":[]}`)
	for scope, n := range map[string]int{"base": 1, "one": 1, "sub": 1052} {
		if got := search(t, b, `"filter":"(objectClass=*)","attributes":["1.1"],"scope":"`+scope+`"`); len(got.Entries) != n {
			t.Errorf("scope %s: %d entries, want %d", scope, len(got.Entries), n)
		}
	}
	open(t, s.Port, reader+settings(`,"max_entries":200`)).Refused("ldap.search", args(all+`,"max":5000`), service.CodeTooLarge, "more than 200 entries")
	open(t, s.Port, reader+settings(`,"max_result":"64KiB"`)).Refused("ldap.search", args(all), service.CodeTooLarge, "ldap.max_result (64KiB)")
	open(t, s.Port, strings.ReplaceAll(reader, "u0", "u1")+settings("")).Refused("ldap.search", args(all), service.CodeOutgoing, "Size Limit Exceeded")
	open(t, s.Port, reader+plain+base).Refused("ldap.search", args(all), service.CodeOutgoing, "lower ldap.page_size")
}

func TestValuesStayText(t *testing.T) {
	t.Parallel()
	s := testservers.Slapd(t, "", users(2))
	b := open(t, s.Port, plain+admin+base)
	for _, name := range []string{"*", "u0)(uid=*", `a,ou=x+b=c;<d>"\`, "#1", "Grüße 日本", ":uid", `\2a`} {
		params := `"params":{"uid":` + connectortest.Quote(name) + `}`
		dn := `"dn":"uid=:uid,` + people + `",` + params
		b.Must("ldap.add", args(dn+`,"attributes":{"objectClass":["inetOrgPerson"],"cn":["c"],"sn":["s"],"mail":[]}`))
		found := search(t, b, `"filter":"(uid:caseExactMatch:=:uid)",`+params)
		if len(found.Entries) != 1 || found.Entries[0].Attributes["uid"][0] != name {
			t.Fatalf("%q: found %+v", name, found)
		}
		b.Must("ldap.modify", args(`"dn":"uid=u0,`+people+`","changes":[{"op":"replace","attribute":"seeAlso","values":[`+connectortest.Quote(found.Entries[0].DN)+`]}]`))
		if found := search(t, b, `"filter":"(seeAlso=uid=:uid,`+people+`)",`+params); len(found.Entries) != 1 {
			t.Errorf("%q as part of a DN: found %+v", name, found)
		}
		want(t, b, "ldap.delete", `"dn":`+connectortest.Quote(found.Entries[0].DN), "true")
		want(t, b, "ldap.delete", dn, "false")
	}
}

func TestWrites(t *testing.T) {
	t.Parallel()
	s := testservers.Slapd(t, "", users(1))
	b := open(t, s.Port, plain+admin+`,"ldap":{"base_dn":"dc=example,dc=com","binary_attributes":["CARLICENSE"]}`)
	const ada = `"dn":"uid=ada,` + people + `"`
	const add = ada + `,"attributes":{"objectClass":["inetOrgPerson"],"cn":["Ada"],"sn":["L"],"mail":["a@example.com"],"carLicense":["x"],"jpegPhoto":[{"base64":"AP8="},"ok"]}`
	want(t, b, "ldap.add", add, "{"+ada+"}")
	if e := b.Refused("ldap.add", args(add), service.CodeOutgoing, "Already Exists"); connectortest.Detail(e, "result") != "68" || b.HealthOf("d").State != outgoing.Up {
		t.Errorf("details = %v, health = %+v", e.Details, b.HealthOf("d"))
	}
	b.Must("ldap.modify", args(ada+`,"changes":[{"op":"add","attribute":"cn","values":["Lady"]},{"op":"delete","attribute":"mail"},{"op":"replace","attribute":"roomNumber","values":[12]}]`))
	b.Refused("ldap.modify", args(ada+`,"changes":[{"op":"add","attribute":"cn","values":["Undone"]},{"op":"delete","attribute":"sn"}]`), service.CodeOutgoing, "requires attribute 'sn'")
	want(t, b, "ldap.rename", ada+`,"to":"uid=:new,dc=example,dc=com","params":{"new":"Ä, L"}`, `{"dn":"uid=Ä\\, L,dc=example,dc=com"}`)
	b.Must("ldap.rename", args(`"dn":"uid=:old,dc=example,dc=com","to":"uid=al,dc=example,dc=com","params":{"old":"Ä, L"}`))
	want(t, b, "ldap.search", `"filter":"(cn=:start*)","params":{"start":"Lad"},"attributes":["uid","cn","mail","roomNumber","jpegPhoto","carLicense"]`,
		`{"entries":[{"dn":"uid=al,dc=example,dc=com","attributes":{"cn":["Ada","Lady"],"roomNumber":["12"],"uid":["al"]},`+
			`"binary":{"carLicense":["eA=="],"jpegPhoto":["AP8=","b2s="]}}],"referrals":[]}`)
	b.Refused("ldap.delete", args(`"dn":"`+people+`"`), service.CodeOutgoing, "result 66")
	b.Refused("ldap.search", args(`"filter":"(uid=x)","base":"ou=none,dc=example,dc=com"`), service.CodeOutgoing, "No Such Object")
	open(t, s.Port, plain+reader).Refused("ldap.delete", args(`"dn":"uid=al,dc=example,dc=com"`), service.CodeOutgoing, "Insufficient Access")
}

func TestPasswords(t *testing.T) {
	t.Parallel()
	s := testservers.Slapd(t, "", users(2))
	b := open(t, s.Port, plain+admin+`,"ldap":{"base_dn":"dc=example,dc=com","max_open":1}`)
	const u1 = `"dn":"uid=u1,` + people + `"`
	login := func(uid, password, result string) {
		t.Helper()
		for _, by := range []string{`"filter":"(uid=:uid)"`, `"dn":"uid=:uid,` + people + `"`} {
			want(t, b, "ldap.authenticate", fmt.Sprintf(`%s,"params":{"uid":%q},"password":%q`, by, uid, password), result)
		}
	}
	login("u1", "wrong", "null")
	login("u1", "", "null")
	login("none", "u1-s3cret", "null")
	login("*1", "u1-s3cret", "null")
	login("u1", "u1-s3cret", "{"+u1+"}")
	b.Must("ldap.setPassword", args(u1+`,"password":"new-s3cret"`)) // as the connection's user again
	login("u1", "u1-s3cret", "null")
	login("u1", "new-s3cret", "{"+u1+"}")
	b.Refused("ldap.setPassword", args(u1+`,"password":"other-s3cret","old_password":"wrong-s3cret"`), service.CodeOutgoing, "set the password of")
	b.Refused("ldap.authenticate", args(`"filter":"(sn=User)","password":"u0-s3cret"`), service.CodeOutgoing, "more than one entry")
	if stored := search(t, b, `"filter":"(uid=u1)"`).Entries[0].Binary["userPassword"]; !strings.HasPrefix(string(stored[0]), "{SSHA}") {
		t.Errorf("the stored password is %q, want a hash", stored)
	}
	if strings.Contains(b.Log.String(), "s3cret") {
		t.Error("the log has a password")
	}
}

func TestReferralsAreNotFollowed(t *testing.T) {
	t.Parallel()
	other := testservers.Slapd(t, "", users(1))
	url := "ldap://" + other.Address() + "/" + people
	s := testservers.Slapd(t, "", "dn: ou=far,dc=example,dc=com\nobjectClass: referral\nobjectClass: extensibleObject\nou: far\nref: "+url+"\n")
	b := open(t, s.Port, plain+admin+base)
	if found := search(t, b, `"filter":"(uid=u0)"`); len(found.Entries) != 0 || len(found.Referrals) != 1 || !strings.HasPrefix(found.Referrals[0], url) {
		t.Errorf("found %+v, want only the referral", found)
	}
	b.Refused("ldap.search", args(`"filter":"(uid=u0)","base":"ou=far,dc=example,dc=com"`), service.CodeOutgoing, "referrals are not followed")
	b.Refused("ldap.delete", args(`"dn":"uid=u0,ou=far,dc=example,dc=com"`), service.CodeOutgoing, "referrals are not followed")
}

func TestConnectionSteps(t *testing.T) {
	t.Parallel()
	s := testservers.Slapd(t, "security tls=1", users(1))
	secure := func(mode string) string {
		return fmt.Sprintf(`,"tls":{"mode":%q,"ca":%s}`, mode, connectortest.Quote(s.CA))
	}
	for name, c := range map[string]struct {
		port       int
		spec, want string
	}{
		"LDAPS":              {s.TLSPort, secure("required") + reader + base, ""},
		"StartTLS":           {s.Port, secure("starttls") + reader + base, ""},
		"anonymous":          {s.Port, secure("starttls"), ""},
		"closed port":        {testkit.Port(t), plain, "TCP failed"},
		"unknown CA":         {s.TLSPort, reader, "TLS failed"},
		"unknown CA later":   {s.Port, `,"tls":{"mode":"starttls"}` + reader, "check tls.ca"},
		"TLS to plain":       {s.Port, secure("required") + reader, "TLS failed"},
		"StartTLS to LDAPS":  {s.TLSPort, secure("starttls") + reader, "check the port and tls.mode"},
		"plain to LDAPS":     {s.TLSPort, plain + reader, "check the port and tls.mode"},
		"server demands TLS": {s.Port, plain + reader, "requires TLS"},
		"wrong password":     {s.TLSPort, secure("required") + strings.Replace(reader, "u0-", "wrong-", 1), "login failed: Invalid Credentials"},
		"no password":        {s.TLSPort, secure("required") + `,"username":"cn=x"`, "the password is empty"},
		"wrong base":         {s.TLSPort, secure("required") + reader + `,"ldap":{"base_dn":"ou=none,dc=example,dc=com"}`, "permission failed"},
	} {
		b := open(t, c.port, c.spec)
		_, err := b.Ping(t.Context(), "d")
		if got := fmt.Sprint(err); c.want == "" && err != nil || !strings.Contains(got, c.want) || strings.Contains(got+b.Log.String(), "s3cret") {
			t.Errorf("%s: error = %v, want %q without a password", name, err, c.want)
		}
	}
}

func TestFallbackGuardAndRestart(t *testing.T) {
	t.Parallel()
	s := testservers.Slapd(t, "", users(1))
	b := connectortest.New(t, ldap.Connector{})
	define := func(allow string) { // the guard rejects the first host in either case
		put(b, fmt.Sprintf(`{"type":"ldap","host":"127.0.0.2","port":%d,"allow":[%s],"ldap":{"base_dn":%q,"fallback_hosts":["127.0.0.1"]}%s}`,
			s.Port, allow, people, plain+reader))
	}
	const query = `"filter":"(uid=u0)"`
	define("")
	if _, err := b.Do(t.Context(), "ldap.search", args(query)); err == nil || !strings.Contains(err.Message, "allow") {
		t.Errorf("without allow, error = %v", err)
	}
	define(`"127.0.0.1/32"`)
	search(t, b, query)
	s.Kill()
	b.Refused("ldap.search", args(query), service.CodeOutgoing, "")
	b.Becomes("d", outgoing.Down)
	s.Start()
	search(t, b, query)
}

// These calls fail before they connect.
func TestWrongArguments(t *testing.T) {
	t.Parallel()
	b := open(t, testkit.Port(t), plain)
	for _, c := range [][3]string{
		{"search", `"filter":""`, "filter is required"},
		{"search", `"filter":"(uid=a"`, "the filter is invalid"},
		{"search", `"filter":"(uid=:uid)"`, "no value for :uid"},
		{"search", `"filter":"(:name=x)","params":{"name":"uid"}`, ""},
		{"search", `"filter":"(uid=x)","params":{"uid":"a"}`, `"uid" is not used`},
		{"search", `"filter":"(uid=:uid)","params":{"uid":null}`, "must be a string"},
		{"search", `"filter":"(uid=x)","scope":"all"`, "scope must be"},
		{"search", `"filter":"` + strings.Repeat("(!", 100_000) + `"`, "nested more than"},
		{"search", `"filter":"(uid=` + strings.Repeat(":a ", 50_000) + `)","params":{"a":"` + strings.Repeat("x", 100_000) + `"}`, "longer than"},
		{"search", `"filter":"(uid=x)","controls":[{"oid":"showDeleted"}]`, "control 1 needs a numeric oid"},
		{"search", `"filter":"(uid=x)","controls":[{"oid":"1.2.840.113556.1.4.319"}]`, "paging control"},
		{"search", `"filter":"(uid=x)","controls":[{"oid":"1.2.840.113556.1.4.841"}]`, "call dirSync"},
		{"dirSync", `"filter":"(uid=x)","cookie":"?"`, "cookie must be"},
		{"delete", `"dn":""`, "dn is required"},
		{"delete", `"dn":"uid=:uid,dc=x","params":{"uid":""}`, "not empty"},
		{"add", `"dn":"dc=x"`, "attributes is required"},
		{"modify", `"dn":"dc=x","changes":[{"op":"set","attribute":"a"}]`, "change 1"},
		{"rename", `"dn":"dc=x","to":"y"`, "distinguished name"},
		{"authenticate", `"password":"x"`, "either dn or filter"},
		{"setPassword", `"dn":"dc=x"`, "password is required"},
	} {
		b.Refused("ldap."+c[0], args(c[1]), service.CodeArguments, c[2])
	}
}

func TestRootDSEAndUnsupportedControls(t *testing.T) {
	t.Parallel()
	b := open(t, testservers.Slapd(t, "", "").Port, plain+base)
	const all = `"filter":"(objectClass=*)","attributes":["namingContexts"]`
	if r := search(t, b, all+`,"base":"","scope":"base"`); fmt.Sprint(r.Entries) != "[{ map[namingContexts:[dc=example,dc=com]] map[]}]" {
		t.Errorf("the root DSE is %v", r.Entries)
	}
	for _, more := range []string{`,"scope":"base"`, `,"base":""`, `,"controls":[{"oid":"1.2.3","optional":true}]`} {
		if r := search(t, b, all+more); len(r.Entries) == 0 || r.Entries[0].DN != "dc=example,dc=com" {
			t.Errorf("%s: got %v, want the connection's base", more, r.Entries)
		}
	}
	b.Refused("ldap.search", args(all+`,"controls":[{"oid":"1.2.3"}]`), service.CodeOutgoing, "does not support a requested control")
	b.Refused("ldap.search", args(all+`,"show_deleted":true`), service.CodeOutgoing, "does not support a requested control")
	b.Refused("ldap.dirSync", args(all), service.CodeOutgoing, "does not support a requested control")
}
