package identity

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const (
	maxUsername = 256 // bytes
	maxPassword = 1024
	// accountDisabled is a bit of Active Directory's userAccountControl.
	accountDisabled = 2
)

// wrongPassword is the same for an unknown user, so that it does not reveal who exists.
func wrongPassword() error { return reject("incorrect account name or password") }

// entry is one result of ldap.search.
type entry struct {
	DN         string              `json:"dn"`
	Attributes map[string][]string `json:"attributes"`
	Binary     map[string][][]byte `json:"binary"`
}

// value returns the first value of an attribute; a binary one in hexadecimal.
func (e entry) value(attribute string) string {
	for name, values := range e.Attributes {
		if strings.EqualFold(name, attribute) && len(values) > 0 {
			return values[0]
		}
	}
	for name, values := range e.Binary {
		if strings.EqualFold(name, attribute) && len(values) > 0 {
			return hex.EncodeToString(values[0])
		}
	}
	return ""
}

// Authenticate checks a password with a provider of type ldap.
func (ps *Providers) Authenticate(ctx context.Context, p Provider, username, password string) (User, error) {
	switch {
	case password == "": // servers accept it as an anonymous login
		return User{}, reject("the password is empty")
	case username == "" || len(username) > maxUsername || len(password) > maxPassword || strings.ContainsFunc(username, unicode.IsControl):
		return User{}, wrongPassword()
	}
	release, err := ps.acquire(ctx)
	if err != nil {
		return User{}, err
	}
	defer release()
	found, ok, err := ps.findUser(ctx, p, username)
	if err != nil || !ok {
		return User{}, cmp.Or(err, wrongPassword())
	}
	var bound *struct{}
	err = ps.operate(ctx, "ldap.authenticate", map[string]any{"connection": p.Connection, "dn": found.DN, "password": password}, &bound)
	if err != nil || bound == nil {
		return User{}, cmp.Or(err, wrongPassword())
	}
	return ps.directoryUser(ctx, p, found, username)
}

// lookUp reads the user of a grant again, without the password.
func (ps *Providers) lookUp(ctx context.Context, p Provider, g grant) (User, error) {
	release, err := ps.acquire(ctx)
	if err != nil {
		return User{}, err
	}
	defer release()
	found, ok, err := ps.findUser(ctx, p, g.Secret)
	if err != nil || !ok {
		return User{}, cmp.Or(err, reject("the user is no longer in the directory, or is disabled"))
	}
	return ps.directoryUser(ctx, p, found, g.Secret)
}

// findUser reports false unless exactly one entry matches and is enabled.
func (ps *Providers) findUser(ctx context.Context, p Provider, username string) (entry, bool, error) {
	entries, err := ps.search(ctx, map[string]any{
		"connection": p.Connection, "filter": p.UserFilter, "params": map[string]string{"username": username},
		"attributes": []string{"uid", "sAMAccountName", "entryUUID", "objectGUID", "userAccountControl"},
	})
	if err != nil || len(entries) != 1 {
		return entry{}, false, err
	}
	flags, _ := strconv.ParseInt(entries[0].value("userAccountControl"), 10, 64) // 0 on other servers
	return entries[0], flags&accountDisabled == 0, nil
}

// directoryUser reads the groups of an entry.
func (ps *Providers) directoryUser(ctx context.Context, p Provider, found entry, username string) (User, error) {
	user := User{
		ID:   "ldap " + cmp.Or(found.value("entryUUID"), found.value("objectGUID"), strings.ToLower(found.DN)),
		Name: cmp.Or(found.value("sAMAccountName"), found.value("uid"), username),
	}
	params := map[string]string{}
	for name, value := range map[string]string{"dn": found.DN, "uid": user.Name} {
		if strings.Contains(p.GroupFilter, "=:"+name) { // an unused parameter is an error
			params[name] = value
		}
	}
	groups, err := ps.search(ctx, map[string]any{
		"connection": p.Connection, "base": strings.ReplaceAll(p.GroupBase, ":", `\3a`), "filter": p.GroupFilter, "params": params, "attributes": []string{"1.1"},
	})
	if err != nil {
		return User{}, err
	}
	user.Role = highestRole(p.Roles, func(wanted string) bool {
		return slices.ContainsFunc(groups, func(group entry) bool { return isGroup(group.DN, wanted) })
	})
	return ps.withGrant(p, user, username)
}

// isGroup reports whether wanted is the DN of a group, or the value of its first component. Case is ignored.
func isGroup(groupDN, wanted string) bool {
	dn, err := goldap.ParseDN(groupDN)
	if err != nil || len(dn.RDNs) == 0 || len(dn.RDNs[0].Attributes) == 0 {
		return false
	}
	if !strings.Contains(wanted, "=") {
		return strings.EqualFold(dn.RDNs[0].Attributes[0].Value, wanted)
	}
	wantedDN, err := goldap.ParseDN(wanted)
	return err == nil && dn.EqualFold(wantedDN)
}

func (ps *Providers) search(ctx context.Context, args map[string]any) ([]entry, error) {
	var result struct {
		Entries []entry `json:"entries"`
	}
	err := ps.operate(ctx, "ldap.search", args, &result)
	return result.Entries, err
}

// operate runs an operation of an outgoing connection, as a service would.
func (ps *Providers) operate(ctx context.Context, name string, args map[string]any, into any) error {
	operation := ps.cfg.Operations[name]
	if operation == nil {
		return errors.New("this binary has no LDAP connector")
	}
	text, err := json.Marshal(args)
	if err != nil {
		return err
	}
	result, err := operation(ctx, &service.Call{CID: odb.NewID()}, text)
	if err != nil {
		return fmt.Errorf("%s: %s", name, service.AsError(err).Message)
	}
	if text, err = json.Marshal(result); err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
