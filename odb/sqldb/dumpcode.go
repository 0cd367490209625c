package sqldb

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"signalbox.internal/odb"
)

// MissingCode reads a dump and returns the packages that its services run and
// that are not in it: what restores it runs nothing of them. It reads no further
// than it needs; whether the dump is whole is for who reads all of it. Of a dump
// of another form it says nothing.
func MissingCode(r io.Reader) ([]odb.Package, error) {
	d := newDumpReader(r)
	if _, err := d.header(); err != nil {
		if odb.KindOf(err) == odb.Conflict {
			err = nil
		}
		return nil, err
	}
	var c dumpedCode
	for {
		if err := d.next(); err != nil {
			return nil, err
		}
		if err := d.marked(); err != nil {
			return nil, err
		}
		if d.mark.Complete || d.mark.Table == "" {
			return c.missing()
		}
		last := d.mark.Table == packageTable // it follows the definitions
		if err := c.table(d); err != nil {
			return nil, err
		}
		if last {
			return c.missing()
		}
	}
}

// dumpedCode collects what a dump says of code.
type dumpedCode struct {
	services []odb.Definition
	stored   map[string]bool
}

// table reads the rows of the table that was just begun.
func (c *dumpedCode) table(d *dumpReader) error {
	name, columns := d.mark.Table, d.mark.Columns
	for {
		if err := d.next(); err != nil {
			return err
		}
		if len(d.line) > 0 && d.line[0] == '{' {
			return nil
		}
		if name != "odb_package" && name != "odb_definition" {
			continue
		}
		var row []json.RawMessage
		if err := d.decode(&row); err != nil {
			return err
		}
		if len(row) != len(columns) {
			return badDump("line %d has %d values for %d columns", d.n, len(row), len(columns))
		}
		text := func(column string) (s string) {
			if i := slices.Index(columns, column); i >= 0 {
				_ = json.Unmarshal(row[i], &s) // what is no text is none of ours
			}
			return s
		}
		if name == "odb_definition" {
			if text("kind") == "service" {
				c.services = append(c.services, odb.Definition{Kind: "service", Name: text("name"), Spec: []byte(text("spec"))})
			}
			continue
		}
		archive := slices.Index(columns, "archive")
		if archive < 0 {
			return badDump("line %d: odb_package has no archive", d.n)
		}
		if err := c.pkg(d, text("hash"), row[archive]); err != nil {
			return err
		}
	}
}

// pkg notes a package and skips its archive.
func (c *dumpedCode) pkg(d *dumpReader, hash string, size json.RawMessage) error {
	var n int64
	if err := json.Unmarshal(size, &n); err != nil || n < 0 || n > odb.MaxArchive {
		return badDump("line %d: invalid package size %.20s", d.n, size)
	}
	if _, err := io.CopyN(io.Discard, d.r, n+1); err != nil {
		return fmt.Errorf("read dump: %w", err)
	}
	if c.stored == nil {
		c.stored = map[string]bool{}
	}
	c.stored[hash] = true
	return nil
}

func (c *dumpedCode) missing() ([]odb.Package, error) {
	snap, _ := odb.NewSnapshot(0, c.services) //nolint:errcheck // what a newer program wrote is not this one's to judge
	return slices.DeleteFunc(odb.UsedPackages(snap), func(p odb.Package) bool { return c.stored[p.Hash] }), nil
}
