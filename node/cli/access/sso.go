package access

import (
	"context"
	"fmt"
	"os/exec"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

const ssoHelp = `

With --identity, an identity provider authenticates you, and sets how long the
token is valid. An LDAP provider needs NAME and the password. An OpenID Connect
provider needs neither: it opens the browser (BROWSER names another program),
or with --device shows a code to enter on any other device.

With --test, an administrator sees the claims, groups and role of a sign-in, or
the provider's error. No account or token is created, and the provider may be
disabled. The exit code is 1 if the user would get no access.`

// withIdentityProviders adds the sign-in through identity providers to the login command.
func withIdentityProviders(a *app, cmd *cobra.Command) *cobra.Command {
	var (
		identity string
		device   bool
		test     bool
	)
	cmd.Flags().StringVar(&identity, "identity", "", "name of the identity provider to sign in with")
	cmd.Flags().BoolVar(&device, "device", false, "with an OpenID Connect provider, show a code instead of opening a browser")
	cmd.Flags().BoolVar(&test, "test", false, "with --identity, show the claims, groups and role instead of signing in")
	cmd.Use, cmd.Long = "login [NAME]", cmd.Long+ssoHelp
	cmd.Example += "\n  signalbox login --identity company\n  signalbox login --identity company --device\n  signalbox login ann --identity directory\n  signalbox login --identity company --test"
	localArgs, localRun := cmd.Args, cmd.RunE
	cmd.Args = func(cmd *cobra.Command, given []string) error {
		switch {
		case identity != "":
			return command.Args(0, 1, "[NAME]")(cmd, given)
		case device:
			return command.Usagef("--device requires --identity")
		case test:
			return command.Usagef("--test requires --identity")
		}
		return localArgs(cmd, given)
	}
	externalRun := a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
		if test {
			return a.testSignIn(ctx, c, identity, device, given)
		}
		me, err := a.signInExternal(ctx, c, identity, device, given)
		if err != nil {
			err = fmt.Errorf("sign in with %s: %w", identity, err)
			if command.ExitCode(err) == command.ExitNotAllowed {
				return command.Failf(command.ExitNotAllowed, "%w", err).Trying("sign in again, or ask an administrator to check your groups")
			}
			return err
		}
		a.Note("Signed in as %s with role %s until %s. The token is shown only once:", screen.Clean(me.Account), me.Role, screen.LocalTime(*me.Expires))
		return a.Show(me, func(o *screen.Screen) { o.Line("%s", me.Bearer) })
	})
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		if identity == "" {
			return localRun(cmd, given)
		}
		return externalRun(cmd, given)
	}
	return cmd
}

func (a *app) signInExternal(ctx context.Context, c *client.Client, identity string, device bool, given []string) (signinapi.Me, error) {
	typ, err := providerType(ctx, c, identity)
	if err != nil {
		return signinapi.Me{}, err
	}
	password, err := a.providerPassword(typ, device, given)
	switch {
	case err != nil:
		return signinapi.Me{}, err
	case typ == odb.IdentityLDAP:
		return c.Call(ctx, signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Identity: identity, Account: given[0], Password: password, Token: true}))
	case device:
		return c.SignInWithDevice(ctx, identity, a.showDeviceCode)
	}
	return c.SignInWithBrowser(ctx, identity, "", a.browserOpener(ctx))
}

// providerPassword checks the arguments for a type of provider, and reads the password if it needs one.
func (a *app) providerPassword(typ string, device bool, given []string) (string, error) {
	switch {
	case typ == odb.IdentityLDAP && (device || len(given) == 0):
		return "", command.Usagef("an LDAP provider requires NAME and does not support --device")
	case typ == odb.IdentityLDAP:
		return a.password()
	case len(given) > 0:
		return "", command.Usagef("omit NAME; an OpenID Connect provider asks for it in the browser")
	}
	return "", nil
}

func (a *app) showDeviceCode(flow base.OIDCFlow) {
	a.Err.Line("Open %s and enter the code %s", screen.Clean(flow.URL), screen.Clean(flow.UserCode))
}

func (a *app) browserOpener(ctx context.Context) func(url string) error {
	return func(url string) error {
		a.Err.Line("Sign in with your browser. If it does not open, visit this address on this host, or use --device:\n%s", screen.Clean(url))
		a.openBrowser(ctx, url)
		return nil
	}
}

func providerType(ctx context.Context, c *client.Client, name string) (string, error) {
	all, err := c.List(ctx, signinapi.ListIdentityProviders, wire.None{})
	if err != nil {
		return "", err
	}
	if i := slices.IndexFunc(all, func(p signinapi.IdentityProvider) bool { return p.Name == name }); i >= 0 {
		return all[i].Type, nil
	}
	if len(all) == 0 {
		return "", command.Failf(command.ExitFailed, "the cluster has no enabled identity provider").Trying("signalbox login NAME, with a local account")
	}
	var names []string
	for _, p := range all {
		names = append(names, screen.Clean(p.Name))
	}
	return "", command.Failf(command.ExitFailed, "the cluster has no such identity provider").Trying("one of %s", strings.Join(names, ", "))
}

// openBrowser starts the user's browser, which outlives the command. A failure is ignored, because the address is shown.
func (a *app) openBrowser(ctx context.Context, url string) {
	words := []string{"xdg-open", url}
	switch program := a.Getenv("BROWSER"); {
	case program != "":
		words[0] = program
	case runtime.GOOS == "darwin":
		words[0] = "open"
	case runtime.GOOS == "windows":
		words = []string{"rundll32", "url.dll,FileProtocolHandler", url}
	}
	browser := exec.CommandContext(context.WithoutCancel(ctx), words[0], words[1:]...)
	if browser.Start() == nil {
		_ = browser.Process.Release()
	}
}
