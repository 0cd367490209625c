package ldap

import (
	"cmp"
	"context"
	"errors"
	"slices"

	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

type authenticateArgs struct {
	connector.On
	Password string                     `json:"password" help:"The password to check. An empty one is always wrong." required:"true"`
	DN       string                     `json:"dn" help:"The user's DN, with :name parameters. Set either dn or filter."`
	Filter   string                     `json:"filter" help:"A filter that finds the user, such as (uid=:uid)."`
	Base     string                     `json:"base" help:"Where filter searches. Defaults to the connection's base DN."`
	Params   map[string]connector.Value `json:"params" help:"Values of the parameters. They are escaped."`
}

// Read implements [connector.Reader].
func (a *authenticateArgs) Read(operation string) error {
	invalid := cmp.Or(require((a.DN == "") != (a.Filter == ""), "either dn or filter is required, but not both"), require(a.DN == "" || a.Base == "", "base requires filter"))
	b := newBinder(a.Params)
	var dnErr, filterErr, baseErr error
	a.DN, dnErr = b.dn("dn", a.DN)
	a.Base, baseErr = b.dn("base", a.Base)
	if a.Filter != "" {
		a.Filter, filterErr = b.filter(a.Filter)
	}
	return wrongArgs(operation, a.On, invalid, dnErr, filterErr, baseErr, b.unused())
}

// runAuthenticate returns nil for a wrong password or an unknown user. An object with a flag
// would be truthy, so a caller could mistake a failure for a success.
func runAuthenticate(ctx context.Context, l *link, _ *service.Call, a *authenticateArgs) (authenticated *user, err error) {
	err = l.do(ctx, "authenticate", func(c *conn) error {
		dn := a.DN
		if dn == "" {
			request := goldap.SearchRequest{
				BaseDN: cmp.Or(a.Base, l.spec.LDAP.BaseDN), Scope: goldap.ScopeWholeSubtree, Filter: a.Filter, Attributes: []string{noAttributes},
			}
			found, err := l.search(c.client, request, 1)
			if errors.Is(err, goldap.ErrSizeLimitExceeded) {
				return connector.Rejected(l.host.Name(), errors.New("authenticate: the filter matches more than one entry"))
			}
			if err != nil || len(found.Entries) == 0 {
				return err
			}
			dn = found.Entries[0].DN
		}
		if a.Password == "" || dn == "" { // servers accept these as an anonymous login
			return nil
		}
		c.spent, c.hidden = true, slices.Concat(c.hidden, connector.Hide(a.Password))
		err := c.client.Bind(dn, a.Password)
		if err == nil {
			authenticated = &user{dn}
		} else if goldap.IsErrorAnyOf(err, goldap.LDAPResultInvalidCredentials, goldap.LDAPResultInappropriateAuthentication, goldap.LDAPResultNoSuchObject) {
			return nil
		}
		return err
	})
	return authenticated, err
}

type user struct {
	DN string `json:"dn"`
}

type setPasswordArgs struct {
	entryArgs
	Password    string `json:"password" help:"The new password." required:"true"`
	OldPassword string `json:"old_password" help:"The current password, if the server should verify it."`
}

// Read implements [connector.Reader].
func (a *setPasswordArgs) Read(operation string) error {
	return a.bind(operation, newBinder(a.Params), require(a.Password != "", "password is required"))
}

func runSetPassword(ctx context.Context, l *link, call *service.Call, a *setPasswordArgs) (changed, error) {
	return l.write(ctx, call, "set the password of", a.DN, func(c *conn) error {
		c.spent, c.hidden = true, slices.Concat(c.hidden, connector.Hide(a.Password), connector.Hide(a.OldPassword))
		_, err := c.client.PasswordModify(goldap.NewPasswordModifyRequest(a.DN, a.OldPassword, a.Password))
		return err
	})
}
