package sdk

import (
	"encoding/json"
	"fmt"
)

// LDAPParams are the values of the :name parameters in a filter or DN: strings, numbers or
// []byte. They are escaped.
type LDAPParams map[string]any

// MarshalJSON implements [json.Marshaler].
func (p LDAPParams) MarshalJSON() ([]byte, error) {
	tagged := make(map[string]any, len(p))
	for name, v := range p {
		tagged[name] = taggedValue(v)
	}
	return json.Marshal(tagged)
}

// LDAPValues are the values of an attribute: strings, numbers or []byte.
type LDAPValues []any

// MarshalJSON implements [json.Marshaler].
func (v LDAPValues) MarshalJSON() ([]byte, error) { return json.Marshal(taggedValues(v)) }

// LDAP is an outgoing LDAP connection. Each DN can have :name parameters.
type LDAP struct {
	ctx  *Ctx
	name string
}

// LDAP returns the outgoing LDAP connection with that name.
func (c *Ctx) LDAP(connection string) LDAP { return LDAP{c, connection} }

// Search returns all matching entries.
func (l LDAP) Search(s LDAPSearch) (LDAPResult, error) { return l.ctx.ldapSearch(l.name, s) }

// RootDSE returns attributes of the entry that describes the server.
func (l LDAP) RootDSE(attributes ...string) (LDAPEntry, error) {
	var result LDAPResult
	err := l.ctx.Host("ldap.search", map[string]any{"connection": l.name, "base": "", "scope": "base", "filter": "(objectClass=*)", "attributes": attributes}, &result)
	if err != nil {
		return LDAPEntry{}, err
	}
	if len(result.Entries) == 0 {
		return LDAPEntry{}, fmt.Errorf("%s: the server returned no root DSE; check the user's permissions", l.name)
	}
	return result.Entries[0], nil
}

// DirSync returns one page of the changes in Active Directory.
func (l LDAP) DirSync(s LDAPDirSync) (LDAPDirSyncResult, error) { return l.ctx.ldapDirSync(l.name, s) }

// Authenticate returns the user's DN; ok is false if the user is unknown or the password is wrong.
func (l LDAP) Authenticate(login LDAPLogin) (dn string, ok bool, err error) {
	user, err := l.ctx.ldapAuthenticate(l.name, login)
	if err != nil || user == nil {
		return "", false, err
	}
	return user.DN, true, nil
}

// Add creates an entry and returns its DN.
func (l LDAP) Add(dn string, params LDAPParams, attributes map[string]LDAPValues) (string, error) {
	return l.write("ldap.add", dn, params, map[string]any{"attributes": attributes})
}

// Modify applies changes to an entry, in order and atomically.
func (l LDAP) Modify(dn string, params LDAPParams, changes ...LDAPChange) error {
	_, err := l.write("ldap.modify", dn, params, map[string]any{"changes": changes})
	return err
}

// Rename renames or moves an entry and returns its new DN.
func (l LDAP) Rename(dn, to string, params LDAPParams) (string, error) {
	return l.write("ldap.rename", dn, params, map[string]any{"to": to})
}

// SetPassword sets a password with the Password Modify operation. oldPassword can be empty.
func (l LDAP) SetPassword(dn string, params LDAPParams, oldPassword, password string) error {
	_, err := l.write("ldap.setPassword", dn, params, map[string]any{"old_password": oldPassword, "password": password})
	return err
}

// Delete deletes an entry and reports whether it existed.
func (l LDAP) Delete(dn string, params LDAPParams) (existed bool, err error) {
	err = l.ctx.Host("ldap.delete", map[string]any{"connection": l.name, "dn": dn, "params": params}, &existed)
	return existed, err
}

func (l LDAP) write(operation, dn string, params LDAPParams, args map[string]any) (string, error) {
	args["connection"], args["dn"], args["params"] = l.name, dn, params
	var changed LDAPEntry
	err := l.ctx.Host(operation, args, &changed)
	return changed.DN, err
}
