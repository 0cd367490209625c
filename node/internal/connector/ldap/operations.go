package ldap

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
)

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		"ldap.search":       connector.Do("ldap.search", effect.Reads|effect.Rehearsable, "Returns all entries that match a filter, reading as many pages as needed.", runSearch),
		"ldap.dirSync":      connector.Do("ldap.dirSync", effect.Reads, "Returns one page of the changes in Active Directory since a cookie.", runDirSync),
		"ldap.add":          connector.Do("ldap.add", effect.Writes|effect.Idempotent, "Creates an entry.", runAdd),
		"ldap.modify":       connector.Do("ldap.modify", effect.Writes|effect.Idempotent, "Applies changes to an entry, in order and atomically.", runModify),
		"ldap.rename":       connector.Do("ldap.rename", effect.Writes|effect.Idempotent, "Renames or moves an entry.", runRename),
		"ldap.delete":       connector.Do("ldap.delete", effect.Writes|effect.Idempotent, "Deletes an entry that has no children. Returns false if it did not exist.", runDelete),
		"ldap.authenticate": connector.Do("ldap.authenticate", effect.Reads, "Checks a password. Returns the user, or null if the user is unknown or the password is wrong.", runAuthenticate),
		"ldap.setPassword":  connector.Do("ldap.setPassword", effect.Writes|effect.Idempotent, "Sets a password with the Password Modify operation, so that the server hashes it.", runSetPassword),
	}
}

func require(holds bool, message string) error {
	if holds {
		return nil
	}
	return errors.New(message)
}

// wrongArgs reports the first of errs that is not nil.
func wrongArgs(operation string, on connector.On, errs ...error) error {
	if err := cmp.Or(errs...); err != nil {
		return connector.WrongArgs(operation, on.Connection, err)
	}
	return nil
}

// entryArgs name an entry.
type entryArgs struct {
	connector.On
	DN     string                     `json:"dn" help:"The entry's DN, with :name parameters, such as uid=:uid,ou=people,dc=example,dc=com." required:"true"`
	Params map[string]connector.Value `json:"params" help:"Values of the parameters. They are escaped."`
}

// Read implements [connector.Reader].
func (a *entryArgs) Read(operation string) error { return a.bind(operation, newBinder(a.Params)) }

// bind inserts the parameters into the DN. errs are further errors in the arguments.
func (a *entryArgs) bind(operation string, b *binder, errs ...error) (err error) {
	missing := require(a.DN != "", "dn is required")
	a.DN, err = b.dn("dn", a.DN)
	return wrongArgs(operation, a.On, missing, err, cmp.Or(errs...), b.unused())
}

// changed is the result of a write.
type changed struct {
	DN string `json:"dn" help:"The entry's DN, with its parameters inserted."`
}

func (l *link) write(ctx context.Context, call *service.Call, verb, dn string, request func(c *conn) error) (changed, error) {
	return changed{dn}, l.do(ctx, fmt.Sprintf("%s %q", verb, dn), func(c *conn) error {
		call.NoteEffect()
		return request(c)
	})
}

func textsOf(values []connector.Value) []string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = string(v)
	}
	return texts
}

type addArgs struct {
	entryArgs
	Attributes map[string][]connector.Value `json:"attributes" help:"The values of each attribute, including objectClass. Empty lists are omitted." required:"true"`
}

// Read implements [connector.Reader].
func (a *addArgs) Read(operation string) error {
	return a.bind(operation, newBinder(a.Params), require(len(a.Attributes) > 0, "attributes is required"))
}

func runAdd(ctx context.Context, l *link, call *service.Call, a *addArgs) (changed, error) {
	request := goldap.NewAddRequest(a.DN, nil)
	for _, name := range slices.Sorted(maps.Keys(a.Attributes)) {
		if values := a.Attributes[name]; len(values) > 0 {
			request.Attribute(name, textsOf(values))
		}
	}
	return l.write(ctx, call, "add", a.DN, func(c *conn) error { return c.client.Add(request) })
}

type modifyArgs struct {
	entryArgs
	Changes []change `json:"changes" required:"true"`

	request goldap.ModifyRequest
}

type change struct {
	Op        string            `json:"op" help:"add: add the values; delete: remove them; replace: replace all values. Without values, delete and replace remove the attribute." enum:"add,delete,replace" required:"true"`
	Attribute string            `json:"attribute" required:"true"`
	Values    []connector.Value `json:"values,omitempty"`
}

// Read implements [connector.Reader].
func (a *modifyArgs) Read(operation string) error {
	invalid := require(len(a.Changes) > 0, "changes is required")
	apply := map[string]func(string, []string){"add": a.request.Add, "delete": a.request.Delete, "replace": a.request.Replace}
	for i, c := range a.Changes {
		if apply[c.Op] == nil || c.Attribute == "" || c.Op == "add" && len(c.Values) == 0 {
			invalid = fmt.Errorf("change %d needs an attribute and an op of add (with values), delete or replace", i+1)
			break
		}
		apply[c.Op](c.Attribute, textsOf(c.Values))
	}
	return a.bind(operation, newBinder(a.Params), invalid)
}

func runModify(ctx context.Context, l *link, call *service.Call, a *modifyArgs) (changed, error) {
	a.request.DN = a.DN
	return l.write(ctx, call, "modify", a.DN, func(c *conn) error { return c.client.Modify(&a.request) })
}

type renameArgs struct {
	entryArgs
	To string `json:"to" help:"The new DN, with :name parameters." required:"true"`

	request goldap.ModifyDNRequest
}

// Read implements [connector.Reader].
func (a *renameArgs) Read(operation string) error {
	b := newBinder(a.Params)
	to, err := b.dn("to", a.To)
	if err := a.bind(operation, b, err); err != nil {
		return err
	}
	target, err := goldap.ParseDN(to)
	if err != nil || len(target.RDNs) == 0 {
		return wrongArgs(operation, a.On, errors.New("to must be a distinguished name"))
	}
	a.To, a.request = to, goldap.ModifyDNRequest{DN: a.DN, NewRDN: target.RDNs[0].String(), DeleteOldRDN: true}
	// Moving needs more permissions than renaming, so the parent is sent only if it changes.
	parent := &goldap.DN{RDNs: target.RDNs[1:]}
	if source, err := goldap.ParseDN(a.DN); err != nil || len(source.RDNs) == 0 || !parent.EqualFold(&goldap.DN{RDNs: source.RDNs[1:]}) {
		a.request.NewSuperior = parent.String()
	}
	return nil
}

func runRename(ctx context.Context, l *link, call *service.Call, a *renameArgs) (changed, error) {
	_, err := l.write(ctx, call, "rename", a.DN, func(c *conn) error { return c.client.ModifyDN(&a.request) })
	return changed{a.To}, err
}

func runDelete(ctx context.Context, l *link, call *service.Call, a *entryArgs) (existed bool, err error) {
	_, err = l.write(ctx, call, "delete", a.DN, func(c *conn) error {
		err := c.client.Del(goldap.NewDelRequest(a.DN, nil))
		existed = err == nil
		if goldap.IsErrorWithCode(err, goldap.LDAPResultNoSuchObject) {
			return nil
		}
		return err
	})
	return existed, err
}
