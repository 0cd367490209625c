package messages

import (
	"context"
	"fmt"
	"io"
	"os"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

func newCorrect(a *app) *cobra.Command {
	var file string
	var outdated outdatedFlags
	cmd := &cobra.Command{
		Use: "correct ID", Short: "Edit the input of a failed message and resend it",
		Long: `Without --input, prints the message's editable input and changes nothing. Save
it to a file, edit the file, and pass it as --input to resend the message.

The input must be UTF-8 text of at most 256 KiB, and stored completely: a
message with redacted fields cannot be corrected. The new attempt retains the
original and the corrected input; signalbox messages show prints both. The audit
log records who corrected which message, without the content.

If later input has written the key of an integration's record, the record is held
back, unless you pass --overwrite-newer. The command then exits with 1, or with 0
if you pass --skip-outdated.`,
		Example: `  signalbox messages correct 1k2m3n4p5q6r-a1b2c3 > order.json
  signalbox messages correct 1k2m3n4p5q6r-a1b2c3 --input order.json`,
		Args: command.Args(1, 1, "ID"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if file == "" {
				return a.printEditable(ctx, c, given)
			}
			input, err := a.readCorrection(file)
			if err != nil {
				return err
			}
			in := messageapi.Resend{IDs: given, Key: odb.NewID(), Input: &input}
			if err := outdated.apply(&in); err != nil {
				return err
			}
			out, err := c.Call(ctx, messageapi.ResendMessages, wire.WithBody(in))
			if err != nil {
				return fmt.Errorf("correct message: %w", err)
			}
			if len(out.Items) == 1 && out.Items[0].Resolved && out.Items[0].Outcome == messageapi.OutcomeSkipped {
				return command.Failf(command.ExitConflict, "the correction was not sent: %s", screen.Clean(out.Items[0].Error))
			}
			return a.corrected(out, outdated)
		}),
	}
	cmd.Flags().StringVar(&file, "input", "", "resend with the content of this `FILE`; - reads standard input")
	outdated.register(cmd)
	cmd.Flags().BoolP("yes", "y", false, "has no effect, because the command asks no question")
	return cmd
}

// corrected shows the result of a correction. One that is held back is a failure, unless the user has asked for that.
func (a *app) corrected(out messageapi.ResentMessages, outdated outdatedFlags) error {
	if err := a.resent(out, false); err != nil {
		return err
	}
	if len(out.Items) == 1 && out.Items[0].Held && !outdated.skip {
		return command.Failf(command.ExitFailed, "the correction was held back")
	}
	return nil
}

func (a *app) printEditable(ctx context.Context, c *client.Client, ids []string) error {
	out, err := c.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: ids, DryRun: true, Edit: true}))
	if err != nil {
		return fmt.Errorf("read message: %w", err)
	}
	if len(out.Items) != 1 {
		return fmt.Errorf("read message: the node returned %d messages instead of one", len(out.Items))
	}
	r := out.Items[0]
	if r.Editable == nil {
		return command.Failf(command.ExitFailed, "message %s: %s", r.ID, r.Error)
	}
	return a.Show(r.Editable, func(o *screen.Screen) {
		if command.IsTerminal(a.Env.Stdout) {
			content(o, "input", r.Editable)
		} else {
			_, _ = io.WriteString(a.Env.Stdout, r.Editable.Text) // byte for byte
		}
	})
}

func (a *app) readCorrection(file string) (string, error) {
	from := a.Env.Stdin
	if file != "-" {
		f, err := os.Open(file) //nolint:gosec // the user names the file
		if err != nil {
			return "", fmt.Errorf("read the corrected input: %w", err)
		}
		defer func() { _ = f.Close() }() // read-only
		from = f
	}
	text, err := io.ReadAll(io.LimitReader(from, messageapi.MaxCorrection+1))
	switch {
	case err != nil:
		return "", fmt.Errorf("read the corrected input: %w", err)
	case len(text) > messageapi.MaxCorrection:
		return "", command.Usagef("the corrected input exceeds the limit of %d bytes", messageapi.MaxCorrection)
	case !utf8.Valid(text):
		return "", command.Usagef("the corrected input is not UTF-8 text; save the file as UTF-8")
	}
	return string(text), nil
}
