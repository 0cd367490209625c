package sdk_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
)

// callWithFakes runs do as a service.
func callWithFakes(t *testing.T, fakes sdktest.Fakes, do func(*sdk.Ctx) error) {
	t.Helper()
	s, err := sdk.Func("test.run", func(c *sdk.Ctx, _ *struct{}) (*struct{}, error) {
		if err := do(c); err != nil {
			t.Error(err)
		}
		return &struct{}{}, nil
	})
	if err == nil {
		err = sdktest.New(t, fakes, s).Invoke("test.run", struct{}{}, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestLDAP(t *testing.T) {
	t.Parallel()
	const ada = "uid=ada,dc=example"
	directory := &sdktest.LDAP{
		Entries:   map[string][]sdk.LDAPEntry{`(objectGUID=\ff\2a)`: {{DN: ada, Binary: map[string][][]byte{"photo": {{1, 255}}}}}},
		Passwords: map[string]string{ada: "right"},
	}
	callWithFakes(t, directory.Fakes(), func(c *sdk.Ctx) error {
		l, guid, uid := c.LDAP("people"), sdk.LDAPParams{"id": []byte{255, '*'}}, sdk.LDAPParams{"uid": "a,b"}
		found, err1 := l.Search(sdk.LDAPSearch{Filter: "(objectGUID=:id)", Params: guid})
		dn, right, err2 := l.Authenticate(sdk.LDAPLogin{Filter: "(objectGUID=:id)", Params: guid, Password: "right"})
		_, wrong, err3 := l.Authenticate(sdk.LDAPLogin{DN: ada, Password: "wrong"})
		added, err4 := l.Add("uid=:uid", uid, map[string]sdk.LDAPValues{"photo": {[]byte{1}}})
		renamed, err5 := l.Rename(ada, "uid=:uid", uid)
		existed, err6 := l.Delete(ada, nil)
		got := fmt.Sprintln(found.Entries, dn, right, wrong, added, renamed, existed)
		if want := `[{uid=ada,dc=example map[] map[photo:[[1 255]]]}] uid=ada,dc=example true false uid=a\,b uid=a\,b true` + "\n"; got != want {
			t.Errorf("got  %swant %s", got, want)
		}
		return errors.Join(err1, err2, err3, err4, err5, err6,
			l.Modify(ada, nil, sdk.LDAPChange{Op: "delete", Attribute: "mail"}), l.SetPassword(ada, nil, "", "new"))
	})
	if writes := directory.Writes(); len(writes) != 5 || writes[0].DN != `uid=a\,b` || !strings.Contains(string(writes[0].Arguments), `[{"base64":"AQ=="}]`) {
		t.Errorf("writes = %s", writes)
	}
}

func TestRedis(t *testing.T) {
	t.Parallel()
	fakes := sdktest.Redis(func(_ string, command []string) (any, error) {
		return []any{command[0], []byte(command[1]), len(command), nil}, nil
	})
	callWithFakes(t, fakes, func(c *sdk.Ctx) error {
		one, err1 := c.RedisDo("cache", "SET", []byte{255}, 1.5)
		many, err2 := c.RedisPipeline("cache", sdk.RedisPipeline{Commands: [][]any{{"GET", "\xfe"}}})
		got := strings.ReplaceAll(fmt.Sprintf("%#v %#v", one, many), "interface {}", "any")
		if want := `[]any{"SET", []uint8{0xff}, 3, any(nil)} []any{[]any{"GET", []uint8{0xfe}, 2, any(nil)}}`; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		return errors.Join(err1, err2)
	})
}

func TestLDAPRootDSEAndDirSync(t *testing.T) {
	t.Parallel()
	directory := &sdktest.LDAP{Entries: map[string][]sdk.LDAPEntry{"(objectClass=*)": {{DN: "root"}}, "(cn=a)": {{DN: "cn=a"}}}}
	callWithFakes(t, directory.Fakes(), func(c *sdk.Ctx) error {
		l := c.LDAP("people")
		root, err1 := l.RootDSE()
		first, err2 := l.DirSync(sdk.LDAPDirSync{Filter: "(cn=:cn)", Params: sdk.LDAPParams{"cn": "a"}})
		_, err3 := l.DirSync(sdk.LDAPDirSync{Filter: "(cn=a)", Cookie: first.Cookie})
		_, err4 := l.Search(sdk.LDAPSearch{Filter: "(cn=a)", Controls: []sdk.LDAPControl{{OID: "1.2.3"}}})
		if root.DN != "root" || len(first.Entries) != 1 || len(directory.Writes()) != 0 {
			t.Errorf("got %+v and %+v", root, first)
		}
		return errors.Join(err1, err2, err3, err4)
	})
}
