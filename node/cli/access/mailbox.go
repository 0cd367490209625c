package access

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/mailboxapi"
	"signalbox.internal/odb/shellword"
)

// mailboxFlags are the options of consent mailbox.
type mailboxFlags struct {
	mailboxapi.Mailbox
	caFile string
	paste  bool
}

func newConsentMailbox(a *app) *cobra.Command {
	var f mailboxFlags
	cmd := &cobra.Command{
		Use: "mailbox NAME ADDRESS", Short: "Connect a mailbox at Microsoft 365 or Google",
		Long: `Saves the security definition NAME, opens the provider's sign-in in the browser,
then tests and saves the connections NAME-smtp and NAME-imap. After a failure,
correct the options and run it again.

First register a web application at the provider, with the redirect URI
http://localhost:28183/oidc/callback. Without --client-secret, the command asks
for the application's secret, or reads it from standard input.`,
		Example: `  signalbox consent mailbox office in@example.com --provider microsoft --tenant ID --client-id ID
  signalbox consent mailbox ops ops@example.com --provider google --client-id ID --receive=false`,
		Args: command.Args(2, 2, "NAME ADDRESS"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			f.Name, f.Address = given[0], given[1]
			if err := f.read(a.NewInput()); err != nil {
				return err
			}
			return a.connectMailbox(ctx, c, f)
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&f.Provider, "provider", "", "microsoft or google")
	flags.StringVar(&f.Tenant, "tenant", "", "for microsoft, the directory (tenant) ID or domain")
	flags.StringVar(&f.ClientID, "client-id", "", "ID of the application")
	flags.StringVar(&f.ClientSecret, "client-secret", "", "secret of the application, or an env:, file: or cred: reference")
	flags.BoolVar(&f.Send, "send", true, "create an SMTP connection")
	flags.BoolVar(&f.Receive, "receive", true, "create an IMAP connection")
	flags.BoolVar(&f.SaveAnyway, "save-anyway", false, "save the connections even if a test fails")
	flags.BoolVar(&f.paste, "paste", false, pasteHelp)
	flags.StringVar(&f.AuthorizationURL, "authorization-url", "", "use another authorization endpoint")
	flags.StringVar(&f.TokenURL, "token-url", "", "use another token endpoint")
	flags.StringSliceVar(&f.Scopes, "scopes", nil, "request other scopes")
	flags.StringVar(&f.SMTPServer, "smtp-server", "", "use another SMTP server, as HOST or HOST:PORT")
	flags.StringVar(&f.IMAPServer, "imap-server", "", "use another IMAP server, as HOST or HOST:PORT")
	flags.StringVar(&f.TLSMode, "mail-tls", "", "use another TLS mode for both servers: required, starttls or none")
	flags.StringVar(&f.caFile, "mail-ca", "", "PEM file of the CAs that verify the servers and the token endpoint")
	flags.StringSliceVar(&f.Allow, "allow", nil, "private networks in which the servers and the token endpoint may be")
	flags.StringVar(&f.ProxyURL, "token-proxy", "", "URL of an HTTP proxy for the token endpoint")
	return cmd
}

// read adds the values that come from files and standard input.
func (f *mailboxFlags) read(input *command.Input) (err error) {
	if f.Provider == "" || f.ClientID == "" {
		return command.Usagef("--provider and --client-id are required")
	}
	if f.caFile != "" {
		if f.CA, err = input.Read(f.caFile); err != nil {
			return err
		}
	}
	if f.ClientSecret == "" {
		f.ClientSecret, err = input.Secret("client secret")
	}
	return err
}

func (a *app) connectMailbox(ctx context.Context, c *client.Client, f mailboxFlags) error {
	in := wire.WithBody(f.Mailbox)
	result, err := c.Call(ctx, mailboxapi.ConnectMailbox, in)
	if err == nil && result.State == mailboxapi.SignInRequired {
		if err := a.giveConsent(ctx, c, result.Security, f.paste); err != nil {
			return err
		}
		result, err = c.Call(ctx, mailboxapi.ConnectMailbox, in)
	}
	if err != nil {
		return fmt.Errorf("connect the mailbox %s: %w", f.Address, err)
	}
	if err := a.Show(result, func(o *screen.Screen) { showMailbox(o, result) }); err != nil || result.State == mailboxapi.Saved {
		return err
	}
	return command.Failf(command.ExitFailed, "the connections were not saved").
		Trying("correct the options, or sign in with another account: signalbox consent sign-in %s", shellword.Quote(result.Security))
}

func showMailbox(o *screen.Screen, result mailboxapi.MailboxResult) {
	for _, one := range result.Connections {
		if one.Test.OK {
			o.Line("%s: the test passed", screen.Clean(one.Name))
		} else {
			o.Line("%s: %s failed: %s", screen.Clean(one.Name), screen.Clean(one.Test.Step), screen.Clean(one.Test.Error))
		}
	}
	if result.State == mailboxapi.Saved {
		o.Line("The connections are saved.")
	}
}
