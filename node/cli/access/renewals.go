package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/acmeapi"
	"signalbox.internal/odb/backoff"
)

const renewalPoll = 500 * time.Millisecond

func newRenewals(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "renewals",
		Short: "List the automatic certificates with their state and next renewal",
		Long: `Lists the certificates that the cluster orders through ACME, with their hosts,
expiry and next renewal. If an order has failed, it shows the reason.`,
		Example: `  signalbox certificates renewals
  signalbox certificates renewals -o json | jq '.items[] | select(.problem)'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			list, err := c.Call(ctx, acmeapi.ListRenewals, wire.None{})
			if err != nil {
				return fmt.Errorf("list automatic certificates: %w", err)
			}
			return a.Show(list, func(o *screen.Screen) { renewalTable(o, list.Items...) })
		}),
	}
}

func newRenew(a *app) *cobra.Command {
	var noWait bool
	cmd := &cobra.Command{
		Use:   "renew NAME",
		Short: "Order an automatic certificate now",
		Long: `Orders a new certificate through ACME and waits for the result. The current
certificate stays active until the new one is issued. Public CAs limit how often
the same certificate can be ordered.`,
		Example: `  signalbox certificates renew shop`,
		Args:    command.Args(1, 1, "NAME"),
		ValidArgsFunction: func(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			return a.DefinitionNames(cmd, "certificate"), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, args []string) error {
			r, err := c.Call(ctx, acmeapi.RenewCertificate, acmeapi.RenewCertificateInput{Name: args[0]})
			if err == nil && !noWait {
				r, err = awaitOrder(ctx, c, r)
			}
			if err != nil {
				return err
			}
			return a.Show(r, func(o *screen.Screen) { renewalTable(o, r) })
		}),
	}
	cmd.Flags().BoolVar(&noWait, "no-wait", false, "return as soon as the order is requested")
	return cmd
}

// awaitOrder polls until an order has ended. It returns an error unless a certificate was issued.
func awaitOrder(ctx context.Context, c *client.Client, r acmeapi.Renewal) (acmeapi.Renewal, error) {
	for r.State == acmeapi.StatePending || r.State == acmeapi.StateOrdering {
		if !backoff.Sleep(ctx, renewalPoll) {
			return r, fmt.Errorf("wait for certificate %s: %w; the order continues", r.Name, ctx.Err())
		}
		list, err := c.Call(ctx, acmeapi.ListRenewals, wire.None{})
		if err != nil {
			return r, fmt.Errorf("wait for certificate %s: %w", r.Name, err)
		}
		i := slices.IndexFunc(list.Items, func(other acmeapi.Renewal) bool { return other.Name == r.Name })
		if i < 0 {
			return r, errors.New("the certificate was renamed or deleted during the order")
		}
		r = list.Items[i]
	}
	switch {
	case r.Problem != nil:
		return r, fmt.Errorf("renew certificate %s: %s", r.Name, r.Problem.Text)
	case r.State != acmeapi.StateActive:
		return r, fmt.Errorf("renew certificate %s: it is %s", r.Name, r.State)
	}
	return r, nil
}

func renewalTable(o *screen.Screen, all ...acmeapi.Renewal) {
	if len(all) == 0 {
		o.Line("No automatic certificates. Set acme.hosts in a certificate definition to order one.")
		return
	}
	var rows [][]screen.Cell
	for _, r := range all {
		expires, next, note := "-", "-", ""
		if r.Certificate != nil {
			expires = screen.LocalTime(r.Certificate.Until)
		}
		if at := cmp.Or(r.RetryAt, r.RenewAt); !at.IsZero() {
			next = screen.LocalTime(at)
		}
		if r.Problem != nil {
			note = r.Problem.Text
		}
		if r.Step != "" {
			note = r.Step + " on " + r.Node
		}
		state := screen.Styled(screen.StyleIf(r.Problem != nil, screen.Yellow), r.State)
		rows = append(rows, screen.Row(r.Name, strings.Join(r.Hosts, " "), state, expires, next, note))
	}
	o.Table([]string{"NAME", "HOSTS", "STATE", "EXPIRES", "NEXT ORDER", "NOTE"}, rows)
}
