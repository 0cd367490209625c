package ldap_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

const domainUsers = "CN=Users,DC=example,DC=test"

func TestSambaDomainController(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	if os.Geteuid() != 0 {
		testkit.Missing(t, "a domain controller requires root")
	}
	if !ownnet.Inside(t) {
		return
	}
	dc := testservers.SambaDC(t)
	login := func(port int, mode, user, password string) *connectortest.Box {
		return open(t, port, fmt.Sprintf(`,"tls":{"mode":%q,"ca":%q},"username":%q,"password":%q,"ldap":{"base_dn":%q,"page_size":2}`, mode, dc.CA, user, password, dc.Database))
	}
	b := login(dc.TLSPort, "required", dc.User, dc.Password)
	for _, name := range []string{"ada", "bob", "eve"} {
		utf16 := strings.Join(strings.Split(`"User-s3cret"`, ""), "\x00") + "\x00"
		b.Must("ldap.add", args(fmt.Sprintf(`"dn":"CN=%s,%s","attributes":{"objectClass":["user"],"sAMAccountName":[%[1]q],"sn":["Staff"],"mail":["%[1]s@example.test"],`+
			`"userAccountControl":[512],"unicodePwd":[{"base64":%[3]q}]}`, name, domainUsers, base64.StdEncoding.EncodeToString([]byte(utf16)))))
	}
	const staff = `"filter":"(sn=Staff)"`

	for name, other := range map[string]*connectortest.Box{
		"LDAPS": b, "StartTLS": login(dc.Port, "starttls", `EXAMPLE\ada`, "User-s3cret"), "global catalog": login(3269, "required", dc.User, dc.Password),
	} {
		if r := search(t, other, staff); len(r.Entries) != 3 || len(r.Entries[0].Binary["objectGUID"][0]) != 16 {
			t.Errorf("%s: found %v", name, r.Entries)
		}
	}
	want(t, b, "ldap.authenticate", `"filter":"(sAMAccountName=ada)","password":"User-s3cret"`, `{"dn":"CN=ada,`+domainUsers+`"}`)
	want(t, b, "ldap.authenticate", `"filter":"(sAMAccountName=ada)","password":"wrong"`, "null")
	root := search(t, b, `"base":"","scope":"base","filter":"(objectClass=*)","attributes":["highestCommittedUSN"]`)
	if len(root.Entries) != 1 || len(root.Entries[0].Attributes["highestCommittedUSN"]) != 1 {
		t.Errorf("the root DSE is %v", root.Entries)
	}

	const watched = `"filter":"(sAMAccountName=*)","attributes":["mail","isDeleted"]`
	initial, cookie := dirSync(t, b, watched, "")
	if !slices.Contains(initial, "CN=ada map[mail:[ada@example.test]]") {
		t.Errorf("the first DirSync returned %q", initial)
	}
	b.Must("ldap.modify", args(`"dn":"CN=ada,`+domainUsers+`","changes":[{"op":"delete","attribute":"mail"}]`))
	b.Must("ldap.delete", args(`"dn":"CN=bob,`+domainUsers+`"`))
	changes, cookie := dirSync(t, b, watched, cookie)
	if len(changes) != 2 || changes[0] != "CN=ada map[mail:[]]" || !strings.HasPrefix(changes[1], "CN=bob map[isDeleted:[TRUE]") {
		t.Errorf("the changes are %q", changes)
	}
	if changes, _ = dirSync(t, b, watched, cookie); len(changes) != 0 {
		t.Errorf("without a change, DirSync returned %q", changes)
	}
	user := login(dc.TLSPort, "required", "eve@example.test", "User-s3cret")
	user.Refused("ldap.dirSync", args(watched), service.CodeOutgoing, "result 50")
	if visible, _ := dirSync(t, user, watched+`,"object_security":true`, ""); !slices.Contains(visible, "CN=eve map[mail:[eve@example.test]]") {
		t.Errorf("an ordinary user got %q", visible)
	}

	for more, count := range map[string]int{``: 0, `,"show_deleted":true`: 1, `,"controls":[{"oid":"1.2.840.113556.1.4.2064"}]`: 1} {
		if r := search(t, b, `"filter":"(sAMAccountName=bob)"`+more); len(r.Entries) != count {
			t.Errorf("%s: found %v, want %d deleted entries", more, r.Entries, count)
		}
	}
	// The extended DN control, with the value SEQUENCE { INTEGER 1 }.
	if r := search(t, b, staff+`,"controls":[{"oid":"1.2.840.113556.1.4.529","base64":"MAMCAQE="}]`); len(r.Entries) != 2 || !strings.Contains(r.Entries[0].DN, "<SID=S-1-5-") {
		t.Errorf("with extended DNs, found %v", r.Entries)
	}
}

// dirSync reads all pages, and returns each entry's name with its mail and isDeleted, in order.
func dirSync(t *testing.T, b *connectortest.Box, members, cookie string) (changes []string, next string) {
	t.Helper()
	for more := true; more; {
		var page struct {
			result
			Cookie string
			More   bool
		}
		if err := json.Unmarshal([]byte(b.Must("ldap.dirSync", args(members+`,"cookie":"`+cookie+`"`))), &page); err != nil {
			t.Fatal(err)
		}
		for _, e := range page.Entries {
			delete(e.Attributes, "instanceType")
			changes = append(changes, fmt.Sprint(e.DN[:strings.IndexAny(e.DN, `,\`)], " ", e.Attributes))
		}
		cookie, more = page.Cookie, page.More
	}
	slices.Sort(changes)
	return changes, cookie
}
