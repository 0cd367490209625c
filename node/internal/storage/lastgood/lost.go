package lastgood

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var (
	codeMissing  = message.Template{Code: "status_code_missing", Text: "code is missing from the ODB and would be missing from a backup: {details}; deploy it again"}
	accountsLost = message.Template{Code: "status_accounts_lost", Text: "accounts were lost with an earlier ODB ({details})"}
)

// recoverAccessAdvice tells the operator how to regain access after the accounts were lost.
const recoverAccessAdvice = `run "signalbox claim" on a node's host to create a new first administrator`

// MetadataStore reads and writes the ODB's metadata entries: short named values, such as the list of
// lost accounts.
type MetadataStore interface {
	// Mark returns the named metadata entry. The error is NotFound if it does not exist.
	Mark(ctx context.Context, name string) (odb.Mark, error)
	// SetMark creates or replaces the named metadata entry.
	SetMark(ctx context.Context, name, value string) error
}

// RecordLostAccounts finds the accounts that exist in previous but are missing from the current
// ODB. It records their names in the ODB and returns them.
func (c *Cache) RecordLostAccounts(ctx context.Context, metadata MetadataStore, previous *Access) []string {
	if previous == nil {
		return nil
	}
	c.ReadAccess(ctx)
	now := c.Access()
	var lost []string
	for _, a := range previous.ListAccounts() {
		if _, err := now.Account(a.Name); err != nil {
			lost = append(lost, a.Name)
		}
	}
	if len(lost) == 0 {
		return nil
	}
	c.log.WarnContext(ctx, "accounts were lost with an earlier ODB; "+recoverAccessAdvice, "accounts", lost)
	if err := smallstate.LostAccounts.Write(ctx, metadata, abbreviateNames(lost)); err != nil {
		c.log.WarnContext(ctx, "cannot record lost accounts in the ODB", "error", err)
	}
	return lost
}

// Warnings returns warnings about deployed code and accounts that were lost with an earlier ODB.
// Lost accounts are reported only while no enabled account has a password.
func (c *Cache) Warnings(ctx context.Context, metadata MetadataStore) (out message.List) {
	if lost, err := c.Lacking(); len(lost) > 0 {
		n := codeMissing.New("details", odb.LostCode(lost))
		if err != nil {
			n = n.Extended(" (%v)", err)
		}
		out.Add(n)
	}
	access := c.Access()
	if access == nil || hasPassword(access) {
		return out
	}
	if m, err := smallstate.LostAccounts.Read(ctx, metadata); err == nil && m.Value != "" {
		out.Add(accountsLost.New("details", m.Value).Extended("; %s", recoverAccessAdvice))
	}
	return out
}

// hasPassword reports whether any enabled account has a password.
func hasPassword(a *Access) bool {
	return slices.ContainsFunc(a.accounts, func(x odb.Account) bool { return x.Password != "" && !x.Disabled })
}

// abbreviateNames joins up to 20 names with commas, and appends the number of omitted names.
func abbreviateNames(names []string) string {
	const most = 20
	text := strings.Join(names[:min(most, len(names))], ", ")
	if n := len(names) - most; n > 0 {
		text += fmt.Sprintf(" and %d more", n)
	}
	return text
}
