package identity

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// WrongLogin is the same for local accounts and for directories, so that it does not reveal where an account exists.
var WrongLogin = message.Template{Code: "wrong_login", Text: "incorrect account name or password"}

const (
	maxUsername = 256 // bytes
	maxPassword = 1024
)

// wrongPassword is the same for an unknown user, so that it does not reveal who exists.
func wrongPassword(cause string) error {
	n := WrongLogin.New()
	return withDetail(&RejectedError{Reason: n.Text, Cause: n.Cause}, cause)
}

// Authenticate checks a password with a provider of type ldap.
func (ps *Providers) Authenticate(ctx context.Context, p Provider, username, password string) (User, error) {
	switch {
	case password == "": // servers accept it as an anonymous login
		return User{}, reject("the password is empty")
	case username == "" || len(username) > maxUsername || len(password) > maxPassword || strings.ContainsFunc(username, unicode.IsControl):
		return User{}, wrongPassword("")
	}
	release, err := ps.acquire(ctx)
	if err != nil {
		return User{}, err
	}
	defer release()
	entries, username, err := ps.findUser(ctx, p, username)
	if err != nil || len(entries) != 1 {
		return User{}, cmp.Or(err, wrongPassword(fmt.Sprintf("user_filter matches %d entries instead of one", len(entries))))
	}
	found := entries[0]
	var bound *struct{}
	if !found.hasFlag("userAccountControl", flagDisabled) {
		err = ps.operate(ctx, "ldap.authenticate", map[string]any{"connection": p.Connection, "dn": found.DN, "password": password}, &bound)
	}
	if err != nil || bound == nil {
		cause := "the directory rejected the password"
		if found.lockedOut() {
			cause = "the account is locked out"
		}
		return User{Claims: found.describe()}, cmp.Or(err, wrongPassword(cmp.Or(found.denial(ps.cfg.Now()), cause)+" ("+found.DN+")"))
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
	entries, _, err := ps.findUser(ctx, p, g.Secret)
	if err != nil || len(entries) != 1 {
		return User{}, cmp.Or(err, reject("the user is no longer in the directory, or is disabled"))
	}
	found := entries[0]
	if reason := found.denial(ps.cfg.Now()); reason != "" {
		return User{}, reject("the directory reports that %s", reason)
	}
	if found.passwordChanged(g) {
		return User{}, reject("the password was changed in the directory; sign in again")
	}
	user, err := ps.directoryUser(ctx, p, found, g.Secret)
	if err == nil && user.Role != "" && found.lockedOut() {
		return User{}, ErrLockedOut
	}
	return user, err
}

// WithoutDomain returns the user of a name in the form DOMAIN\user, and any other name unchanged.
func WithoutDomain(username string) string {
	return cmp.Or(strings.TrimSpace(username[strings.LastIndex(username, `\`)+1:]), username)
}

// findUser returns the entries that match a name, or else the name without its domain, and the name that it used.
func (ps *Providers) findUser(ctx context.Context, p Provider, username string) ([]entry, string, error) {
	entries, err := ps.search(ctx, map[string]any{
		"connection": p.Connection, "filter": p.UserFilter, "params": map[string]string{"username": username}, "attributes": strings.Fields(userAttributes),
	})
	if plain := WithoutDomain(username); err == nil && len(entries) == 0 && plain != username {
		return ps.findUser(ctx, p, plain)
	}
	return entries, username, err
}

// directoryUser reads the groups of an entry.
func (ps *Providers) directoryUser(ctx context.Context, p Provider, found entry, username string) (User, error) {
	user := User{
		ID:     "ldap " + cmp.Or(found.value("entryUUID"), found.value("objectGUID"), strings.ToLower(found.DN)),
		Name:   cmp.Or(found.value("sAMAccountName"), found.value("uid"), username),
		Claims: found.describe(),
	}
	groups, err := ps.searchGroups(ctx, p, p.GroupFilter, found.DN, user.Name)
	if err != nil {
		return user, err
	}
	primary, err := ps.primaryGroups(ctx, p, found, user.Name)
	if err != nil {
		return user, err
	}
	groups = append(groups, primary...)
	slices.Sort(groups)
	for _, dn := range slices.Compact(groups) {
		user.addGroup(dn, p.Roles, isGroup)
	}
	return ps.withGrant(p, user, grant{Secret: username, Password: new(found.passwordVersion())})
}

// searchGroups returns the DNs below group_base that match a filter.
func (ps *Providers) searchGroups(ctx context.Context, p Provider, filter, dn, uid string) (dns []string, err error) {
	params := map[string]string{}
	for name, value := range map[string]string{"dn": dn, "uid": uid} {
		if strings.Contains(filter, "=:"+name) { // an unused parameter is an error
			params[name] = value
		}
	}
	groups, err := ps.search(ctx, map[string]any{
		"connection": p.Connection, "base": strings.ReplaceAll(p.GroupBase, ":", `\3a`), "filter": filter, "params": params, "attributes": []string{"1.1"},
	})
	for _, group := range groups {
		dns = append(dns, group.DN)
	}
	return dns, err
}

// primaryGroups returns the user's primary group in Active Directory, which does not list its members. If group_filter
// follows nested groups, it adds the groups that contain the primary one.
func (ps *Providers) primaryGroups(ctx context.Context, p Provider, user entry, uid string) ([]string, error) {
	const matchingRuleInChain = ":1.2.840.113556.1.4.1941:"
	filter := user.primaryGroupFilter()
	if filter == "" {
		return nil, nil
	}
	groups, err := ps.searchGroups(ctx, p, filter, "", "")
	if err != nil || !strings.Contains(p.GroupFilter, matchingRuleInChain) {
		return groups, err
	}
	// The primary group itself is usually outside group_base.
	primary, err := ps.search(ctx, map[string]any{"connection": p.Connection, "filter": filter, "attributes": []string{"1.1"}})
	if err != nil || len(primary) != 1 {
		return groups, err
	}
	parents, err := ps.searchGroups(ctx, p, p.GroupFilter, primary[0].DN, uid)
	return append(groups, parents...), err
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
