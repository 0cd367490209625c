package access

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
)

func newCertificates(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "certificates", Short: "List the cluster's certificates and their expiry dates",
		Long: `Lists the cluster's certificate authority (CA) with its fingerprint, and the
certificates that each node serves. A second table has all other certificates
and PGP keys in definitions and node settings. Private keys are never shown.

A node renews its control port certificate automatically when a third of its
lifetime remains. The cluster renews the traffic port certificates that it has
ordered through ACME. You must renew the others yourself, in the definition or
file shown in the NOTE column. No restart is required.`,
		Example: `  signalbox certificates
  signalbox certificates -o json | jq -r .authority.sha256
  signalbox certificates -o json | jq '.nodes[] | select(.traffic) | {node, until: .traffic.until}'`,
		Args: command.NoArgs, Annotations: map[string]string{command.NeedsNoChild: "yes"},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			all, err := c.Call(ctx, nodeapi.ListCertificates, wire.None{})
			if err != nil {
				return fmt.Errorf("list certificates: %w", err)
			}
			return a.Show(all, func(o *screen.Screen) { certificateTable(o, all, time.Now()) })
		}),
	}
	cmd.AddCommand(newRenewals(a), newRenew(a))
	return cmd
}

// The table warns of a certificate so long before its end, or so long after a node
// should have renewed it.
const (
	soonOver = 30 * 24 * time.Hour
	late     = 24 * time.Hour
)

// trafficNote tells whom a certificate of a traffic port is for, and where it is renewed.
func trafficNote(c nodeapi.Certificate) string {
	note := strings.Join(c.Hosts, " ")
	if c.Default {
		note += " and unknown hosts"
	}
	if c.Source != "" {
		note += ", from " + c.Source
	}
	if c.Automatic {
		note += ", renews automatically"
	}
	return note
}

func certificateTable(o *screen.Screen, all nodeapi.Certificates, now time.Time) {
	row := func(whose, port string, c nodeapi.Certificate, note string, warnAt time.Time) []screen.Cell {
		left := c.Until.Sub(now)
		if left < 0 {
			note = "expired"
		}
		return screen.Row(whose, port, c.Serial, screen.LocalTime(c.Until), screen.Styled(screen.StyleIf(now.After(warnAt), screen.Yellow), screen.Plural(int(left.Hours()/24), "day")), note)
	}
	rows := [][]screen.Cell{row("cluster", "authority", all.Authority, "", all.Authority.Until.Add(-soonOver))}
	for _, n := range all.Nodes {
		if n.Control != nil {
			note, warnAt := "", n.Control.Until
			if n.Renews != nil {
				note, warnAt = "renews automatically from "+screen.LocalTime(*n.Renews), n.Renews.Add(late)
			}
			rows = append(rows, row(n.Node, "control", *n.Control, note, warnAt))
		}
		serves := n.Serves
		if n.Traffic != nil && len(serves) == 0 {
			serves = append(serves, *n.Traffic)
		}
		for _, c := range serves {
			warnAt := c.Until.Add(-soonOver)
			if c.Automatic {
				warnAt = c.Until
			}
			rows = append(rows, row(n.Node, "traffic", c, trafficNote(c), warnAt))
		}
		if n.Error != "" {
			rows = append(rows, screen.Row(n.Node, "-", "-", "-", "-", screen.Styled(screen.Yellow, n.Error)))
		}
	}
	o.Table([]string{"OWNER", "PORT", "SERIAL", "EXPIRES", "REMAINING", "NOTE"}, rows)
	configuredTable(o, all, now)
	o.Line("")
	o.Line("CA  sha256:%s", all.Authority.SHA256)
}

func configuredTable(o *screen.Screen, all nodeapi.Certificates, now time.Time) {
	var rows [][]screen.Cell
	for _, c := range all.Configured {
		expires, remaining, warn := "never", "-", false
		if left := c.Until.Sub(now); !c.Until.IsZero() {
			expires, warn = screen.LocalTime(c.Until), left < soonOver && c.Unused == ""
			remaining = screen.Pick(left < 0, "expired", screen.Plural(int(left.Hours()/24), "day"))
		}
		note := strings.TrimSpace(c.Unused + screen.Pick(len(c.Nodes) > 0, " on "+strings.Join(c.Nodes, ", "), ""))
		rows = append(rows, screen.Row(c.Kind+"/"+c.Name, c.Field, screen.OrDash(c.Subject), c.Serial, expires, screen.Styled(screen.StyleIf(warn, screen.Yellow), remaining), note))
	}
	if len(rows) > 0 {
		o.Line("")
		o.Table([]string{"OWNER", "FIELD", "SUBJECT", "SERIAL", "EXPIRES", "REMAINING", "NOTE"}, rows)
	}
}
