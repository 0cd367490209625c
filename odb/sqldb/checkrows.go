package sqldb

import (
	"bytes"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb"
)

const (
	restoreDo = "restore a backup; to see what changed, inspect the history in a copy of this database"
	mostNamed = 5 // faults of one check that are named; the rest is counted
)

// all tells the faults of one check, the first few of them by name.
func (c *checker) all(check string, faults []string, well, do string) {
	if len(faults) == 0 {
		c.Add(check, odb.FindingOK, well, "")
		return
	}
	text := strings.Join(faults[:min(len(faults), mostNamed)], "; ")
	if n := len(faults) - mostNamed; n > 0 {
		text += fmt.Sprintf("; and %d more", n)
	}
	c.Add(check, odb.FindingFault, text, do)
}

// log checks that the change log has no hole and its hashes fit.
func (c *checker) log(ctx context.Context) {
	start, _, err := c.db.LogStarts(ctx)
	if err != nil {
		c.note("change log", err, "", "")
		return
	}
	chain := odb.Chain{Revision: start.Seq, Hash: start.Hash}
	for {
		revs, err := c.db.History(ctx, odb.HistoryQuery{After: chain.Revision, Limit: 500, Oldest: true})
		if err != nil {
			c.note("change log", err, "", "")
			return
		}
		for _, r := range revs {
			if err := chain.Add(r); err != nil {
				c.Add("change log", odb.FindingFault, err.Error(), restoreDo)
				return
			}
		}
		if len(revs) == 0 {
			break
		}
	}
	if chain.Revision < c.Revision { // a newer one may have come in the meantime
		c.Add("change log", odb.FindingFault, fmt.Sprintf("ends at revision %d; the ODB is at %d", chain.Revision, c.Revision), restoreDo)
		return
	}
	c.Add("change log", odb.FindingOK, fmt.Sprintf("%s, no gaps, hashes verified%s", counted(chain.Revision-start.Seq, "revision", "revisions"), beginning(start, "revision")), "")
}

func counted[N int | int64](n N, one, several string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, several)
}

// beginning says from where on a log is kept; empty of a whole one.
func beginning(start odb.LogStart, unit string) string {
	if start.Seq == 0 {
		return ""
	}
	return fmt.Sprintf("; everything up to %s %d was removed at %s", unit, start.Seq, start.At.Format(time.DateTime))
}

// definitions checks that all can be read, and are what the log says; then links
// and code, which are looked at with them: one moment, read once.
func (c *checker) definitions(ctx context.Context) {
	var defs []odb.Definition
	var stored map[link]bool
	var rev int64
	var faults []string
	err := c.db.look(ctx, "load definitions", "", func(t *tx) error {
		if err := t.one(newestRevision, nil, &rev); err != nil {
			return err
		}
		var err error
		if defs, err = t.definitions(allDefinitions); err != nil {
			return err
		}
		if faults, err = t.unlogged(defs, rev); err != nil {
			return err
		}
		stored, err = t.links()
		return err
	})
	if err != nil {
		c.note("definitions", err, "", "")
		return
	}
	snap, err := odb.NewSnapshot(rev, defs)
	if err != nil {
		c.Add("definitions", odb.FindingWarning, err.Error(), "they were written by a newer version: run that version, or edit them")
	}
	c.all("definitions", faults, fmt.Sprintf("%d, all consistent with the change log", snap.Len()), restoreDo)
	c.links(snap, stored)
	c.code(ctx, snap)
}

// unlogged returns how definitions differ from what the change log says of them.
func (t *tx) unlogged(defs []odb.Definition, rev int64) ([]string, error) {
	at := make(map[string]int, len(defs))
	for i, d := range defs {
		at[d.ID] = i
	}
	var faults []string
	err := t.each(definitionsAt, []any{rev}, func(rows *sql.Rows) error {
		l, err := scanDefinition(rows)
		if err != nil {
			return err
		}
		i, there := at[l.ID]
		delete(at, l.ID)
		if !there {
			faults = append(faults, l.Key()+" is in the change log but missing from the database")
			return nil
		}
		if d := defs[i]; l.Key() != d.Key() || l.Version != d.Version || !bytes.Equal(l.Spec, d.Spec) {
			faults = append(faults, d.Key()+" does not match the change log")
		}
		return nil
	})
	for _, i := range at {
		faults = append(faults, defs[i].Key()+" is not in the change log")
	}
	slices.Sort(faults)
	return faults, err
}

// link is one row of odb_ref or odb_claim, or what should be one.
type link struct{ owner, text string }

func refLink(from, field, to string) link { return link{from, "reference " + field + " to " + to} }
func claimLink(owner, kind, text string) link {
	return link{owner, "claim of a " + kind + ": " + text}
}

// links checks that references and claims are those of the specs.
func (c *checker) links(snap *odb.Snapshot, stored map[link]bool) {
	var faults []string
	unread := map[string]bool{}
	for d := range snap.All() {
		spec, readable := odb.Find[odb.Spec](snap, d.Kind, d.Name)
		if !readable { // another check's
			unread[d.ID] = true
			continue
		}
		for _, l := range linksOf(snap, d, spec) {
			if !stored[l] {
				faults = append(faults, d.Key()+" is missing its "+l.text)
			}
			delete(stored, l)
		}
	}
	for l := range stored {
		if !unread[l.owner] {
			faults = append(faults, "found a "+l.text+" that belongs to no definition")
		}
	}
	slices.Sort(faults)
	c.all("references", faults, "references and claims match the definitions", restoreDo)
}

// links reads all references and claims.
func (t *tx) links() (map[link]bool, error) {
	out := map[link]bool{}
	for query, make := range map[statement]func(a, b, c string) link{allRefs: refLink, allClaims: claimLink} {
		err := t.each(query, nil, func(rows *sql.Rows) error {
			var a, b, c string
			err := rows.Scan(&a, &b, &c)
			out[make(a, b, c)] = true
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// linksOf returns what a definition's spec says; a reference to nothing is one to
// the id "nothing".
func linksOf(snap *odb.Snapshot, d odb.Definition, spec odb.Spec) []link {
	var out []link
	for _, r := range odb.Refs(spec) {
		to, ok := snap.Get(r.Kind, r.Name)
		if !ok {
			to.ID = "nothing"
		}
		out = append(out, refLink(d.ID, r.Pointer, to.ID))
	}
	if claimer, ok := spec.(odb.Claimer); ok {
		for _, text := range claimer.Claims() {
			out = append(out, claimLink(d.ID, d.Kind, text))
		}
	}
	return out
}

// packages checks each archive against its hash.
func (c *checker) packages(ctx context.Context) {
	pkgs, err := c.db.ListPackages(ctx, "")
	if err != nil {
		c.note("packages", err, "", "")
		return
	}
	var faults []string
	for _, p := range pkgs {
		full, err := c.db.Package(ctx, p.Hash)
		if err != nil {
			faults = append(faults, err.Error())
			continue
		}
		if sum := sha256.Sum256(full.Archive); hex.EncodeToString(sum[:]) != p.Hash || int64(len(full.Archive)) != p.Size {
			faults = append(faults, fmt.Sprintf("%s (%.12s…) does not match its hash", p.Name, p.Hash))
		}
	}
	c.all("packages", faults, fmt.Sprintf("%d, hashes verified", len(pkgs)), "redeploy them; "+restoreDo)
}

// code checks that the packages that services run are there.
func (c *checker) code(ctx context.Context, snap *odb.Snapshot) {
	used, hashes := odb.UsedPackages(snap), []string(nil)
	for _, p := range used {
		hashes = append(hashes, p.Hash)
	}
	missing, err := c.db.MissingPackages(ctx, hashes)
	if err != nil {
		c.note("code", err, "", "")
		return
	}
	var faults []string
	for _, p := range used {
		if slices.Contains(missing, p.Hash) {
			faults = append(faults, odb.LostCode([]odb.Package{p})+" is missing")
		}
	}
	c.all("code", faults, fmt.Sprintf("every service has its package (%d in total)", len(used)),
		"start a node that has run these packages, which restores them automatically, or redeploy them")
}

// audit checks the chain of the audit log.
func (c *checker) audit(ctx context.Context) {
	_, start, err := c.db.LogStarts(ctx)
	chain := odb.AuditChecker{Head: odb.AuditHead{Seq: start.Seq, Hash: start.Hash}}
	var head odb.AuditHead
	if err == nil {
		head, err = c.db.AuditHead(ctx)
	}
	for err == nil && chain.Head.Seq < head.Seq {
		var entries []odb.AuditEntry
		if entries, err = c.db.ReadAudit(ctx, chain.Head.Seq, int(min(maxAudit, head.Seq-chain.Head.Seq))); err != nil || len(entries) == 0 {
			break
		}
		if slices.ContainsFunc(entries, func(e odb.AuditEntry) bool { return !chain.Add(e) }) {
			break
		}
	}
	if err == nil {
		if fault := chain.End(head); fault != nil {
			err = errors.New(fault.Error())
		}
	}
	c.note("audit log", err, fmt.Sprintf("%s, hashes verified%s", counted(chain.Checked, "entry", "entries"), beginning(start, "entry")), "find out who has write access to the database; "+restoreDo)
}
