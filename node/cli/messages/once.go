package messages

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/runtime/workflow/unknownstep"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
)

func newOnce(a *app) *cobra.Command {
	cmd := newOnceList(a)
	cmd.Use, cmd.Short = "once", "List and settle operations whose outcome is unknown"
	cmd.AddCommand(newOnceList(a), newOnceSettle(a), newOnceRelease(a))
	return cmd
}

func newOnceList(a *app) *cobra.Command {
	var q outcomeapi.ListOnceInput
	cmd := &cobra.Command{
		Use: "list", Short: "List the records of ctx.once, or all unknown outcomes",
		Long: `The state lost means that the outcome is unknown: a reply was lost, or a node
failed during the operation.
Check the remote system, then settle or release its key.`,
		Example: "  signalbox once list --lost",
		Args:    command.Args(0, 0, ""),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			page, err := c.Call(ctx, outcomeapi.ListOnce, q)
			if err != nil {
				return err
			}
			for _, r := range page.Items {
				if r.Warning != "" {
					a.Warn("%s: %s", screen.Clean(r.Key), screen.Clean(r.Warning))
				}
			}
			if page.Next != "" {
				a.Warn("more records match; pass the last key to --after")
			}
			return a.Show(page.Items, func(o *screen.Screen) { showOnces(o, page.Items) })
		}),
	}
	cmd.Flags().BoolVar(&q.Lost, "lost", false, "only unknown outcomes, including those of device writes, mails and workflow steps")
	cmd.Flags().StringVar(&q.Service, "service", "", "only the records of this service")
	cmd.Flags().StringVar(&q.After, "after", "", "start after this key")
	cmd.Flags().IntVar((*int)(&q.Limit), "limit", 1000, "maximum number of records, up to 1000")
	return cmd
}

func showOnces(o *screen.Screen, records []outcomeapi.OnceRecord) {
	if len(records) == 0 {
		o.Line("no records")
		return
	}
	var rows [][]screen.Cell
	for _, r := range records {
		var keys []string
		for _, k := range r.Keys {
			keys = append(keys, k.Name+"="+k.Value)
		}
		rows = append(rows, screen.Row(r.Key, screen.Styled(outcomeStyle(r.State), r.State), screen.LocalTime(r.At), screen.OrDash(r.Service),
			screen.OrDash(strings.TrimSpace(r.Connection+" "+r.Target)), screen.OrDash(r.CID), screen.OrDash(strings.Join(keys, " ")), writtenValue(r), r.Version))
	}
	o.Table([]string{"KEY", "STATE", "STARTED", "SERVICE", "CONNECTION", "CORRELATION ID", "BUSINESS KEYS", "VALUE", "VERSION"}, rows)
}

// writtenValue returns a record's value, or why it is absent.
func writtenValue(r outcomeapi.OnceRecord) string {
	switch r.Withheld {
	case outcomeapi.WithheldRole:
		return "(requires messages.read_role)"
	case outcomeapi.WithheldSettings:
		return "(hidden by the message settings)"
	case outcomeapi.WithheldKey:
		return "(cannot be decrypted)"
	}
	return screen.OrDash(r.Value + mailText(r))
}

// mailText returns "" unless the record is that of a mail or an HL7 message whose content may be read.
func mailText(r outcomeapi.OnceRecord) string {
	if r.Kind == "hl7" && r.Subject != "" {
		return "HL7 message " + r.Subject
	}
	if r.Recipients == "" {
		return ""
	}
	return "mail to " + r.Recipients + ": " + r.Subject
}

func newOnceSettle(a *app) *cobra.Command {
	var in outcomeapi.OnceDecision
	var result string
	cmd := &cobra.Command{
		Use: "settle KEY", Short: "Record that an operation happened, and continue its messages",
		Long: `The result must be what the function of ctx.once would have returned.
Messages that failed on the key are resent and receive that result. For a
workflow step, give the step's result; its run continues.`,
		Example: `  signalbox once settle pay/A1 --result '{"charge":"ch_17"}'`,
		Args:    command.Args(1, 1, "KEY"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if in.Key, in.Result = given[0], []byte(result); result != "" && !json.Valid(in.Result) {
				return command.Usagef("--result is not valid JSON; a string needs double quotes")
			}
			out, err := c.Call(ctx, outcomeapi.SettleOnce, wire.WithBody(in))
			if err != nil {
				return err
			}
			return a.decided("settled", out)
		}),
	}
	cmd.Flags().StringVar(&result, "result", "", "the JSON that ctx.once or the workflow step returns; not for a device write, a mail or a commit")
	cmd.Flags().BoolVar(&in.Force, "force", false, "replace a stored result without running the operation again, or omit its remaining device writes")
	decisionFlags(cmd, &in)
	return cmd
}

func newOnceRelease(a *app) *cobra.Command {
	var in outcomeapi.OnceDecision
	cmd := &cobra.Command{
		Use: "release KEY", Short: "Record that an operation did not happen, and run it again",
		Long: `Check first that the remote system has no trace of the latest attempt.
Messages that failed on the key are resent and repeat the operation. A workflow
step is retried.`,
		Example: "  signalbox once release pay/A1",
		Args:    command.Args(1, 1, "KEY"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			in.Key = given[0]
			out, err := c.Call(ctx, outcomeapi.ReleaseOnce, wire.WithBody(in))
			if err != nil {
				return err
			}
			return a.decided("released", out)
		}),
	}
	cmd.Flags().BoolVar(&in.Force, "force", false, "release the key even if its operation has completed")
	decisionFlags(cmd, &in)
	return cmd
}

func decisionFlags(cmd *cobra.Command, in *outcomeapi.OnceDecision) {
	cmd.Flags().StringVar(&in.Version, "version", "", "the listed version of the attempt that you checked; required if the operation has run since an earlier decision")
	cmd.Flags().BoolVar(&in.NoResend, "no-resend", false, "do not resend the messages that failed on this key")
}

func (a *app) decided(verb string, out outcomeapi.OnceDecided) error {
	err := a.Show(out, func(o *screen.Screen) {
		if unknownstep.IsKey(out.Key) {
			o.Line("%s %s", verb, screen.Clean(out.Key))
			return
		}
		o.Line("%s %s; resent %s", verb, screen.Clean(out.Key), screen.Plural(countSent(out.Resent), "message"))
		for _, r := range out.Resent {
			o.Line("%s", screen.Clean(strings.TrimSpace(r.ID+": "+r.Outcome+" "+r.Error)))
		}
	})
	for line := range strings.Lines(out.Warning) {
		a.Warn("%s", screen.Clean(strings.TrimSpace(line)))
	}
	for _, r := range out.Resent {
		if err == nil && r.Status >= http.StatusBadRequest {
			return command.Failf(command.ExitFailed, "the decision is recorded, but message %s failed again", screen.Clean(r.ID))
		}
	}
	return err
}

// countSent returns how many messages have reached their service.
func countSent(all []messageapi.Resent) (n int) {
	for _, r := range all {
		if r.Outcome != messageapi.OutcomeSkipped && r.Outcome != messageapi.OutcomeWaiting {
			n++
		}
	}
	return n
}
