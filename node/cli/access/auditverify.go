package access

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/odb"
)

func newAuditVerify(a *app) *cobra.Command {
	var expect []string
	cmd := &cobra.Command{
		Use: "verify", Short: "Check the audit log and the change log for tampering",
		Long: `Downloads the audit log and the change log and verifies their hash chains
locally, not on the node. Each entry's hash also covers the previous entry, so
any entry that was modified, removed, reordered or inserted is detected. If
verification fails, the command reports the first invalid entry and exits with
code 1.

Anyone with write access to the database could rewrite an entire log. To detect
that, store the two receipts (ENTRY:HASH) that this command prints in a
separate, safe place, and pass them to a later run with --expect. A matching
receipt proves that the log has not been rewritten or truncated up to that
entry.

Revisions written before the ODB stored hashes are counted as unchained and
cannot be verified. If retention has removed the oldest entries (see "signalbox
storage"), the chain continues from the hash of the last removed entry. A
receipt for that entry is still valid; an older receipt can no longer be checked
and results in exit code 1.`,
		Example: `  signalbox audit verify
  signalbox audit verify -o json | jq -r '.audit.head, .revisions.head' >> receipts.txt
  signalbox audit verify --expect 7:` + strings.Repeat("0a", 32),
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			receipts, err := readReceipts(expect)
			if err != nil {
				return err
			}
			v := verifier{c: c, receipts: receipts, progress: a.progress()}
			report, err := v.verify(ctx)
			if err != nil {
				return fmt.Errorf("verify: %w", err)
			}
			if err := a.Show(report, func(o *screen.Screen) { verifyTable(o, report) }); err != nil {
				return err
			}
			return report.err()
		}),
	}
	cmd.Flags().StringArrayVar(&expect, "expect", nil, "receipt from an earlier run, as ENTRY:HASH (repeatable)")
	return cmd
}

// receipt is what an earlier run said about the head of a chain.
type receipt struct {
	Text  string `json:"receipt"`
	OK    bool   `json:"ok"`
	Chain string `json:"chain,omitempty"` // in which it was found

	Removed bool `json:"removed,omitempty"` // what it is of was removed: nothing can be said
	seq     int64
	hash    string
}

var receiptForm = regexp.MustCompile(`^([0-9]{1,18}):([0-9a-f]{64})$`)

func readReceipts(texts []string) ([]receipt, error) {
	out := []receipt{}
	for _, text := range texts {
		m := receiptForm.FindStringSubmatch(strings.TrimSpace(text))
		if m == nil {
			return nil, command.Usagef("invalid --expect %q: must be ENTRY:HASH (a number and 64 hexadecimal digits), as printed by signalbox audit verify", text)
		}
		seq, err := strconv.ParseInt(m[1], 10, 64)
		if err != nil {
			return nil, command.Usagef("--expect: %w", err)
		}
		out = append(out, receipt{Text: m[0], seq: seq, hash: m[2]})
	}
	return out, nil
}

// chainReport is the outcome for one chain.
type chainReport struct {
	OK        bool            `json:"ok"`
	Checked   int64           `json:"checked"`
	Unchained int64           `json:"unchained,omitempty"`
	From      *time.Time      `json:"from,omitempty"`
	To        *time.Time      `json:"to,omitempty"`
	Head      string          `json:"head,omitempty"`  // a receipt; empty of an empty or broken chain
	Start     *odb.LogStart   `json:"start,omitempty"` // where it begins, when something was removed
	Fault     *odb.ChainFault `json:"fault,omitempty"`
}

type verifyReport struct {
	OK        bool        `json:"ok"`
	Audit     chainReport `json:"audit"`
	Revisions chainReport `json:"revisions"`
	Receipts  []receipt   `json:"receipts"`
}

// err says what is wrong; nil when nothing is.
func (r verifyReport) err() error {
	var faults []string
	if f := r.Audit.Fault; f != nil {
		faults = append(faults, fmt.Sprintf("audit log verification failed: entry %d %s", f.Seq, f.Message))
	}
	if f := r.Revisions.Fault; f != nil {
		faults = append(faults, fmt.Sprintf("change log verification failed: revision %d %s", f.Seq, f.Message))
	}
	for _, x := range r.Receipts {
		if x.Removed {
			faults = append(faults, fmt.Sprintf("receipt %d:%.12s… can no longer be checked: retention has removed its entry (see signalbox storage); use the receipts from this run instead", x.seq, x.hash))
			continue
		}
		if !x.OK {
			faults = append(faults, fmt.Sprintf("receipt %d:%.12s… matches neither log: a log was rewritten or truncated, or the receipt is from another cluster", x.seq, x.hash))
		}
	}
	if len(faults) == 0 {
		return nil
	}
	return command.Failf(command.ExitFailed, "%s", strings.Join(faults, "\n")).
		Trying("compare the database with a backup, and check who has write access to it")
}

// verifier checks both chains with the pages that a node hands out.
type verifier struct {
	c        *client.Client
	receipts []receipt
	progress func(what string, done, all int64)
}

func (v *verifier) verify(ctx context.Context) (verifyReport, error) {
	audit, err := v.audit(ctx)
	if err != nil {
		return verifyReport{}, err
	}
	revisions, err := v.revisions(ctx)
	if err != nil {
		return verifyReport{}, err
	}
	report := verifyReport{OK: audit.OK && revisions.OK, Audit: audit, Revisions: revisions, Receipts: v.receipts}
	for i := range v.receipts {
		r := &v.receipts[i]
		r.Removed = !r.OK && (audit.begins(r.seq) || revisions.begins(r.seq))
		report.OK = report.OK && r.OK
	}
	return report, nil
}

// begins reports whether the chain begins behind a number.
func (r chainReport) begins(seq int64) bool { return r.Start != nil && seq < r.Start.Seq }

// holds notes the receipts that an entry of a chain, found to be right, fits.
func (v *verifier) holds(chain string, seq int64, hash string) {
	for i := range v.receipts {
		if r := &v.receipts[i]; r.seq == seq && r.hash == hash {
			r.OK, r.Chain = true, chain
		}
	}
}

const (
	auditPage    = 1000
	revisionPage = 100
)

// audit checks the audit log up to its head. A node reads the head after the
// entries; when it is beyond the last of them, it is asked once more, as others
// may have been appended meanwhile.
func (v *verifier) audit(ctx context.Context) (chainReport, error) {
	var c odb.AuditChecker
	var out chainReport
	for again := false; ; {
		p, err := v.c.Call(ctx, auditapi.AuditChain, auditapi.ChainInput{After: c.Head.Seq, Limit: wire.Limit(auditPage)})
		if err != nil {
			return out, err
		}
		if p.Start != nil && p.Start.Seq > c.Head.Seq {
			out.Start, c.Head = p.Start, odb.AuditHead{Seq: p.Start.Seq, Hash: p.Start.Hash}
			v.holds("audit", p.Start.Seq, p.Start.Hash)
		}
		for _, e := range p.Entries {
			if c.Add(e) {
				v.holds("audit", e.Seq, e.Hash)
			}
		}
		v.progress("audit log", c.Head.Seq, p.Head.Seq)
		atEnd := p.Head.Seq <= c.Head.Seq || len(p.Entries) == 0 && again
		if c.Fault != nil || len(p.Entries) < auditPage && atEnd {
			out.Fault = c.End(p.Head)
			break
		}
		again = len(p.Entries) == 0
	}
	out.OK, out.Checked = out.Fault == nil, c.Checked
	out.span(c.From, c.To)
	if out.OK && c.Head.Seq > 0 {
		out.Head = fmt.Sprintf("%d:%s", c.Head.Seq, c.Head.Hash)
	}
	return out, nil
}

func (r *chainReport) span(from, to time.Time) {
	if !from.IsZero() {
		r.From, r.To = &from, &to
	}
}

// revisions checks the change log up to the newest revision, as audit does.
func (v *verifier) revisions(ctx context.Context) (chainReport, error) {
	var c odb.Chain
	var out chainReport
	var from, to time.Time
	for again := false; ; {
		p, err := v.c.Call(ctx, auditapi.AuditRevisions, auditapi.ChainInput{After: c.Revision, Limit: wire.Limit(revisionPage)})
		if err != nil {
			return out, err
		}
		if p.Start != nil && p.Start.Seq > c.Revision {
			out.Start, c = p.Start, odb.Chain{Revision: p.Start.Seq, Hash: p.Start.Hash}
			v.holds("revisions", p.Start.Seq, p.Start.Hash)
		}
		for _, x := range p.Revisions {
			if out.Fault = addRevision(&c, x.Chained()); out.Fault != nil {
				break
			}
			v.holds("revisions", x.Revision, x.Hash)
			if from.IsZero() {
				from = x.At
			}
			to = x.At
		}
		v.progress("change log", c.Revision, p.Newest)
		if out.Fault != nil || p.Newest == c.Revision {
			break
		}
		if len(p.Revisions) == 0 && (again || p.Newest < c.Revision) {
			out.Fault = revisionsEnd(c.Revision, p.Newest)
			break
		}
		again = len(p.Revisions) == 0
	}
	out.OK, out.Checked, out.Unchained = out.Fault == nil, c.Revision-c.Unhashed, c.Unhashed
	if out.Start != nil {
		out.Checked -= out.Start.Seq
	}
	out.span(from, to)
	if out.OK && c.Hash != "" {
		out.Head = fmt.Sprintf("%d:%s", c.Revision, c.Hash)
	}
	return out, nil
}

// addRevision adds a revision and names the first that is wrong.
func addRevision(c *odb.Chain, r odb.Revision) *odb.ChainFault {
	if want := c.Revision + 1; r.Revision > want {
		return &odb.ChainFault{Seq: want, Message: "is missing"}
	}
	err := c.Add(r)
	if err == nil {
		return nil
	}
	if e, ok := errors.AsType[*odb.Error](err); ok && e.Err != nil {
		err = e.Err
	}
	return &odb.ChainFault{Seq: r.Revision, Message: "is invalid: " + err.Error()}
}

func revisionsEnd(last, newest int64) *odb.ChainFault {
	if newest < last {
		return &odb.ChainFault{Seq: newest + 1, Message: fmt.Sprintf("was not written by a node: the ODB is at revision %d", newest)}
	}
	return &odb.ChainFault{Seq: last + 1, Message: fmt.Sprintf("is missing: the log ends before the ODB's current revision, %d", newest)}
}

// progress tells people, once a check takes more than a second, how far it is.
func (a *app) progress() func(what string, done, all int64) {
	next := time.Now().Add(time.Second)
	return func(what string, done, all int64) {
		if now := time.Now(); now.After(next) && done < all {
			next = now.Add(2 * time.Second)
			a.Note("%s: %d of %d checked", what, done, all)
		}
	}
}

func verifyTable(o *screen.Screen, r verifyReport) {
	row := func(name, unit string, c chainReport) []screen.Cell {
		checked := screen.Plural(c.Checked, unit)
		if c.Unchained > 0 {
			checked += fmt.Sprintf(", and %d unchained", c.Unchained)
		}
		period := "-"
		if c.From != nil {
			period = screen.LocalTime(*c.From) + " to " + screen.LocalTime(*c.To)
		}
		return screen.Row(name, screen.Styled(map[bool]screen.Style{true: screen.Green, false: screen.Red}[c.OK], screen.Pick(c.OK, "holds", "broken")), checked, period, screen.OrDash(c.Head))
	}
	o.Table([]string{"LOG", "CHAIN", "CHECKED", "RANGE", "RECEIPT"}, [][]screen.Cell{row("audit", "entry", r.Audit), row("changes", "revision", r.Revisions)})
	for name, c := range map[string]chainReport{"audit log": r.Audit, "change log": r.Revisions} {
		if c.Start != nil {
			o.Line("The %s starts after entry %d: %d removed, most recently at %s.", name, c.Start.Seq, c.Start.Removed, screen.LocalTime(c.Start.At))
		}
	}
	for _, x := range r.Receipts {
		if x.OK {
			o.Line("Receipt %d:%.12s… is valid: the %s has not been rewritten or truncated up to that entry.", x.seq, x.hash, screen.Pick(x.Chain == "audit", "audit log", "change log"))
		}
	}
}
