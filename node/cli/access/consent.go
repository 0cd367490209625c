package access

import (
	"bufio"
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/consentapi"
)

const (
	pasteHelp = "for a browser on another host: read the address to which the provider redirects from standard input"
	// pasteRedirect is the address that is registered for the CLI. With --paste, nothing listens there.
	pasteRedirect = "http://127.0.0.1:28183" + base.OIDCCallback
)

func newConsent(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "consent", Short: "Sign in at an OAuth 2 provider for outgoing connections",
		Long: `A security definition with grant=authorization_code acts for a user who has
signed in at the provider. The cluster stores and renews the tokens.`,
		Example: "  signalbox consent sign-in office\n  signalbox consent show office",
	}, newConsentMailbox(a), newConsentSignIn(a), newConsentShow(a))
}

func newConsentSignIn(a *app) *cobra.Command {
	var paste bool
	cmd := &cobra.Command{
		Use: "sign-in SECURITY", Short: "Give consent in the browser, or renew a revoked one",
		Long: `Opens the provider's page in the browser (BROWSER names another program), and
waits for up to 10 minutes. The new sign-in replaces the previous one on all
nodes. If it fails, the previous one stays in place.`,
		Example: "  signalbox consent sign-in office\n  signalbox consent sign-in office --paste",
		Args:    command.Args(1, 1, "SECURITY"), ValidArgsFunction: a.completeSecurity,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if err := a.giveConsent(ctx, c, given[0], paste); err != nil {
				return err
			}
			return a.showConsent(ctx, c, given[0])
		}),
	}
	cmd.Flags().BoolVar(&paste, "paste", false, pasteHelp)
	return cmd
}

func newConsentShow(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "show SECURITY", Short: "Show who signed in, and whether a new sign-in is required",
		Long:    "The exit code is 1 if a sign-in is required. The provider is not contacted.",
		Example: "  signalbox consent show office",
		Args:    command.Args(1, 1, "SECURITY"), ValidArgsFunction: a.completeSecurity,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			return a.showConsent(ctx, c, given[0])
		}),
	}
}

func (a *app) completeSecurity(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(given) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return a.DefinitionNames(cmd, "security"), cobra.ShellCompDirectiveNoFileComp
}

func (a *app) showConsent(ctx context.Context, c *client.Client, name string) error {
	consent, err := c.Call(ctx, consentapi.ShowConsent, wire.Name{Name: name})
	if err != nil {
		return fmt.Errorf("show the sign-in of %s: %w", name, err)
	}
	err = a.Show(consent, func(o *screen.Screen) {
		if !consent.At.IsZero() {
			o.Line("%s signed in for %s at %s.", screen.Clean(consent.By), screen.Clean(name), screen.LocalTime(consent.At))
		}
	})
	if err != nil || consent.Valid {
		return err
	}
	return command.Failf(command.ExitFailed, "%s: %s", name, screen.Clean(consent.Problem))
}

func (a *app) giveConsent(ctx context.Context, c *client.Client, name string, paste bool) (err error) {
	if paste {
		err = a.consentByPaste(ctx, c, name)
	} else {
		err = c.ConsentWithBrowser(ctx, name, func(address string) error {
			a.Err.Line("Sign in with your browser. If it does not open, visit this address on this host, or use --paste:\n%s", screen.Clean(address))
			a.openBrowser(ctx, address)
			return nil
		})
	}
	if err != nil {
		return fmt.Errorf("sign in for %s: %w", name, err)
	}
	return nil
}

func (a *app) consentByPaste(ctx context.Context, c *client.Client, name string) error {
	start := consentapi.ConsentStart{RedirectURI: pasteRedirect}
	flow, err := c.Call(ctx, consentapi.StartConsent, wire.WithNameAndBody(name, start))
	if err != nil {
		return err
	}
	a.Err.Line("Open this address in any browser, and sign in:\n%s", screen.Clean(flow.URL))
	a.Err.Line("The browser then fails to load a local page. Paste that page's address here:")
	line, _ := bufio.NewReader(a.Env.Stdin).ReadString('\n') // the line may end with the input
	pasted, err := url.Parse(strings.TrimSpace(line))
	if err != nil || pasted.RawQuery == "" {
		return command.Usagef("expected the browser's complete address, which contains %s?", base.OIDCCallback)
	}
	finish := consentapi.ConsentFinish{Flow: flow.Flow, Response: pasted.RawQuery}
	_, err = c.Call(ctx, consentapi.FinishConsent, wire.WithNameAndBody(name, finish))
	return err
}
