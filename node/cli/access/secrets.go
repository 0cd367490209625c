package access

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/keyapi"
)

func newSecrets(a *app) *cobra.Command {
	return command.Alone(command.Parent(&cobra.Command{
		Use: "secrets", Short: "List secrets and their encryption keys",
		Long: `Lists the secrets in the configuration and where each is stored: encrypted in
the database, with the ID of its key, or on each node in an environment
variable, a file or a systemd credential. Secret values are never shown.

A second table lists the keys in the node's key ring and the number of secrets
encrypted with each.`,
		Example: `  signalbox secrets
  signalbox secrets rotate
  signalbox secrets -o json | jq -r '.keys[] | select(.missing) | .id'`,
	}, newSecretsRotate(a)), a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
		s, err := c.Call(ctx, keyapi.ListSecrets, wire.None{})
		if err != nil {
			return fmt.Errorf("list secrets: %w", err)
		}
		return a.Show(s, func(o *screen.Screen) { secretTables(o, s) })
	}))
}

func secretTables(o *screen.Screen, s keyapi.Secrets) {
	missing := map[string]bool{}
	var keys [][]screen.Cell
	for _, k := range s.Keys {
		missing[k.ID] = k.Missing
		state := screen.Text("old: decrypts only")
		switch {
		case k.Primary:
			state = screen.Styled(screen.Green, "seals")
		case k.Missing:
			state = screen.Styled(screen.Red, "missing from the key ring: its secrets cannot be decrypted")
		}
		keys = append(keys, screen.Row(k.ID, k.Secrets, state))
	}
	var rows [][]screen.Cell
	for _, x := range s.Secrets {
		where := screen.Text(x.Ref)
		if x.Key != "" {
			where = screen.Styled(screen.StyleIf(missing[x.Key], screen.Red), "encrypted with "+x.Key)
		}
		field := strings.ReplaceAll(strings.TrimPrefix(x.Pointer, "/"), "/", ".")
		rows = append(rows, screen.Row(x.Kind, x.Name, field, where))
	}
	if len(rows) > 0 {
		o.Table([]string{"KIND", "NAME", "FIELD", "STORAGE"}, rows)
		o.Line("")
	}
	o.Table([]string{"KEY", "SECRETS", "STATE"}, keys)
	if s.Rotating {
		o.Line("")
		o.Line("%s", o.Paint(screen.Yellow, "A key rotation is incomplete; run \"signalbox secrets rotate\" to resume it."))
	}
}

func newSecretsRotate(a *app) *cobra.Command {
	var forgetOld, yes bool
	cmd := &cobra.Command{
		Use: "rotate", Short: "Re-encrypt all secrets with a new key",
		Long: `Generates a new key and re-encrypts every secret in the configuration with it,
without downtime. Definitions are processed in batches, one revision per batch,
and concurrent changes are preserved. If a rotation is interrupted, run
"signalbox secrets rotate" again to resume it.

Old keys remain in the key ring, because a rollback needs them to decrypt
earlier revisions. --forget-old deletes them after the rotation; the command
first lists the affected revisions and asks for confirmation. If you later roll
back to one of those revisions, you must set its secrets again.

Before the keys are deleted, each node re-encrypts the failed messages in its
message log, so you can still resend them. The stored content of earlier
successful messages, including successful retries and resends, becomes
unreadable. If a node cannot re-encrypt its messages, no key is deleted. A node
that is offline retains its old keys.

If a definition cannot be re-encrypted, the command reports it and exits with
code 1.`,
		Example: `  signalbox secrets rotate
  signalbox secrets rotate --forget-old
  signalbox secrets rotate --forget-old --yes -o json`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			r, err := a.rotate(ctx, c)
			if err != nil {
				return err
			}
			out := rotated{Rotation: r}
			if forgetOld && len(r.Failed) == 0 {
				if out.Forgotten, err = a.forgetKeys(ctx, c, yes); err != nil {
					return err
				}
			}
			if err := a.Show(out, func(o *screen.Screen) { out.tell(o) }); err != nil || len(r.Failed) == 0 {
				return err
			}
			return command.Failf(command.ExitFailed, "%s could not be re-encrypted", screen.Plural(len(r.Failed), "definition")).
				Trying("set the affected secrets again, then run signalbox secrets rotate")
		}),
	}
	cmd.Flags().BoolVar(&forgetOld, "forget-old", false, "delete the old keys from the key ring after the rotation")
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation before deleting old keys")
	return cmd
}

// rotated is what a rotation tells scripts.
type rotated struct {
	keyapi.Rotation
	Forgotten []keyapi.ForgottenKey `json:"forgotten,omitempty"`
}

func (r rotated) tell(o *screen.Screen) {
	o.Line("%d of %s encrypted with key %s", r.Done, screen.Plural(r.Total, "definition"), r.Key)
	if r.Messages > 0 {
		o.Line("%s of messages, workflow runs, dead letters and cursors re-encrypted", screen.Plural(r.Messages, "stored value"))
	}
	for _, f := range r.Failed {
		o.Line("%s %s/%s: %s", o.Paint(screen.Red, "failed"), screen.Clean(f.Kind), screen.Clean(f.Name), screen.CleanLine(f.Reason))
	}
	for _, k := range r.Forgotten {
		o.Line("key %s deleted", k.ID)
	}
}

// rotate asks for one part after the other until the rotation is finished.
func (a *app) rotate(ctx context.Context, c *client.Client) (keyapi.Rotation, error) {
	var in keyapi.RotateKeys
	for {
		r, err := c.Call(ctx, keyapi.RotateKeysOp, wire.WithBody(in))
		if err != nil {
			return r, fmt.Errorf("rotate keys: %w", err)
		}
		if r.Finished {
			return r, nil
		}
		if in.Key == "" {
			a.Note("Encrypting with key %s …", r.Key)
		}
		if r.Messages > 0 {
			a.Note("%s of messages, workflow runs, dead letters and cursors", screen.Plural(r.Messages, "stored value"))
		} else {
			a.Note("%d of %s", r.Done, screen.Plural(r.Total, "definition"))
		}
		in.Key = r.Key
	}
}

// forgetKeys takes the old keys away when that is really wanted.
func (a *app) forgetKeys(ctx context.Context, c *client.Client, yes bool) ([]keyapi.ForgottenKey, error) {
	plan, err := c.Call(ctx, keyapi.ForgetKeysOp, wire.WithBody(keyapi.ForgetKeys{DryRun: true}))
	if err != nil {
		return nil, fmt.Errorf("delete old keys: %w", err)
	}
	if len(plan.Keys) == 0 {
		return nil, nil
	}
	for _, k := range plan.Keys {
		if k.First == 0 {
			a.Note("No revision uses key %s.", k.ID)
			continue
		}
		a.Note("Without key %s, the secrets in revisions %d to %d can no longer be decrypted.", k.ID, k.First, k.Last)
	}
	a.Note("Failed messages are re-encrypted. The stored content of earlier successful messages becomes unreadable.")
	if !yes {
		if err := a.Confirm("delete " + screen.Plural(len(plan.Keys), "old key") + " permanently"); err != nil {
			return nil, err
		}
	}
	done, err := c.Call(ctx, keyapi.ForgetKeysOp, wire.WithBody(keyapi.ForgetKeys{}))
	if err != nil {
		return nil, fmt.Errorf("delete old keys: %w", err)
	}
	return done.Keys, nil
}
