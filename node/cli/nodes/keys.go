package nodes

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
	"signalbox.internal/node/wire/keyapi"
)

// mostShown is how many definitions are named of those whose credentials have to change.
const mostShown = 30

// silentFor is how long nobody may tell how far a replacement is before that is an error.
const silentFor = time.Minute

func newKeys(a *app) *cobra.Command {
	return command.Alone(command.Parent(&cobra.Command{
		Use: "keys", Short: "Replace the cluster's CA and keys after a compromise",
		Long: `Shows the progress of the most recent key replacement, and lists the credentials
that you must change separately because anyone with access to a node's data
directory could have read them.`,
		Example: `  signalbox keys
  signalbox keys replace
  signalbox keys -o json | jq -r .ca_cert > ca.crt`,
	}, newKeysReplace(a)), a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
		now, err := c.Call(ctx, keyapi.GetKeyReplacement, wire.None{})
		if err != nil {
			return err
		}
		return a.Show(now, func(o *screen.Screen) { replacementTable(o, now) })
	}))
}

func newKeysReplace(a *app) *cobra.Command {
	var in keyapi.ReplaceKeys
	var yes bool
	cmd := &cobra.Command{
		Use: "replace", Short: "Replace the CA and all shared keys",
		Long: `Use this command if a host, a copy of its data directory, or a backup and its
passphrase has been compromised. It gives all nodes a new certificate authority
(CA), gossip key and secret encryption key, and re-encrypts all secrets. This
takes a few seconds and does not interrupt traffic.

Afterwards, the cluster accepts nothing that was issued with the old keys. Join
tokens are revoked immediately. Access tokens other than the one you are using
are also revoked, unless you pass --keep-tokens.

If a node does not respond, the command reports it and changes nothing. Start
the node, or evict it with --without NAME; an evicted node must join again with
a new data directory. If a node stops responding during the replacement, the
others wait until you start or evict it.

The cluster performs the replacement, so it continues if this command exits or a
node stops. Run the command again to follow its progress. Connected desktop apps
and the file given in --ca receive the new CA automatically; other clients
report that the CA has changed.`,
		Example: `  signalbox keys replace
  signalbox keys replace --without node-3
  signalbox keys replace --keep-tokens --yes`,
		Args: command.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.noteDatabase(cmd.Context())
			if !yes {
				a.Note("All nodes will receive a new CA and new keys, without downtime.")
				if !in.KeepTokens {
					a.Note("All access tokens except yours will be revoked. API clients will need new ones.")
				}
				for _, name := range in.Without {
					a.Note("%s will be evicted permanently.", screen.Clean(name))
				}
				if err := a.Confirm("replace the CA and all keys"); err != nil {
					return err
				}
			}
			return a.replaceKeys(cmd.Context(), in)
		},
	}
	cmd.Flags().StringSliceVar(&in.Without, "without", nil, "evict this node first (repeatable)")
	cmd.Flags().BoolVar(&in.KeepTokens, "keep-tokens", false, "do not revoke access tokens")
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	_ = cmd.RegisterFlagCompletionFunc("without", a.nodeNames(100)) // the flag is there
	return cmd
}

// noteDatabase warns of a database server whose password the nodes know.
func (a *app) noteDatabase(ctx context.Context) {
	l := &line{a: a}
	defer l.hangUp()
	_ = l.call(func(c *client.Client) error { // what fails now fails again, and is told then
		now, err := c.Call(ctx, keyapi.GetKeyReplacement, wire.None{})
		if err == nil && now.ODB != "" && now.Over() {
			a.Warn("anyone who knows the password of database %s can add a node to the cluster; change the password first, or replace the keys again after changing it", screen.Clean(now.ODB))
		}
		return err
	})
}

// replaceKeys begins a replacement, or finds the one that is under way, and follows it.
func (a *app) replaceKeys(ctx context.Context, in keyapi.ReplaceKeys) error {
	l := &line{a: a}
	defer l.hangUp()
	var now keyapi.KeyReplacement
	err := l.call(func(c *client.Client) (err error) {
		now, err = c.Call(ctx, keyapi.ReplaceKeysOp, wire.WithBody(in))
		return err
	})
	if err != nil {
		return err
	}
	if now, err = a.followReplacement(ctx, l, now); err != nil {
		return err
	}
	return a.Show(now, func(o *screen.Screen) { replacementTable(o, now) })
}

// followReplacement tells how far a replacement is until it is over.
func (a *app) followReplacement(ctx context.Context, l *line, now keyapi.KeyReplacement) (keyapi.KeyReplacement, error) {
	heard, told := time.Now(), ""
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		a.learnAuthority(now)
		if line := describeStep(now); line != told {
			told = line
			a.Note("%s", line)
		}
		if now.Over() {
			return now, nil
		}
		select {
		case <-ctx.Done():
			return now, command.Failf(command.ExitFailed, "the key replacement continues in the cluster").Trying("signalbox keys")
		case <-tick.C:
		}
		err := l.call(func(c *client.Client) error {
			next, err := c.Call(ctx, keyapi.GetKeyReplacement, wire.None{})
			if err == nil {
				now, heard = next, time.Now()
			}
			return err
		})
		if err != nil && time.Since(heard) > silentFor {
			return now, fmt.Errorf("no node has reported key replacement progress since %s: %w", heard.Format(time.TimeOnly), err)
		}
	}
}

// describeStep says what is being done, and what it waits for.
func describeStep(now keyapi.KeyReplacement) string {
	if now.Over() {
		return "The old keys are no longer valid."
	}
	var text strings.Builder
	text.WriteString(map[string]string{
		keyapi.ReplaceTrust:   "Distributing the new CA and keys to all nodes",
		keyapi.ReplaceGossip:  "Switching to the new gossip key",
		keyapi.ReplaceSecrets: "Re-encrypting all secrets with the new key",
		keyapi.ReplaceShow:    "Switching all nodes to certificates from the new CA",
		keyapi.ReplaceDrop:    "Removing the old CA",
	}[now.Step])
	for _, w := range now.Waiting {
		fmt.Fprintf(&text, "\n  waiting for %s: %s\n  start it, or continue without it: signalbox keys replace --without %s", screen.Clean(w.Name), screen.CleanLine(w.Error), screen.Quote(screen.Clean(w.Name)))
	}
	return text.String()
}

func replacementTable(o *screen.Screen, now keyapi.KeyReplacement) {
	switch {
	case now.State == keyapi.ReplacementNone:
		o.Line("This cluster's keys have never been replaced.")
	case !now.Over():
		o.Line("%s.", describeStep(now))
		return
	default:
		o.Line("The keys were replaced at %s by %s. The new CA is", screen.LocalTime(*now.Ended), screen.Clean(now.By))
		o.Line("  sha256:%s", now.Authority)
	}
	o.Line("")
	o.Line("A node's data directory also exposes these credentials. Change them at their source:")
	if now.ODB != "" {
		o.Line("  the password of database %s; then update \"odb\" in node.toml on each node", screen.Clean(now.ODB))
	}
	for i, name := range now.Secrets {
		if i == mostShown {
			o.Line("  … and %d more: signalbox secrets", len(now.Secrets)-i)
			break
		}
		o.Line("  the credentials in %s", screen.Clean(name))
	}
	o.Line("  short or reused account passwords: signalbox accounts password")
	o.Line("Check for accounts and changes that you do not recognize: signalbox audit")
	o.Line("Earlier backups contain the old keys, so create a new one: signalbox backup")
}
