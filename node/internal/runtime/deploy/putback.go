package deploy

import (
	"context"
	"errors"
	"fmt"

	"signalbox.internal/odb"
)

// PutBack stores the packages again that a configuration runs and the ODB lacks,
// as after a lost ODB was made anew from an export: from the folder, or from
// another node. It returns those that nobody has, and those that could not be
// stored with the error. by is who gets the credit.
func (c *Cache) PutBack(ctx context.Context, snap *odb.Snapshot, by string) (lost []odb.Package, err error) {
	used := odb.UsedPackages(snap)
	hashes := make([]string, len(used))
	at := make(map[string]int, len(used))
	for i, p := range used {
		hashes[i], at[p.Hash] = p.Hash, i
	}
	missing, err := c.store.MissingPackages(ctx, hashes)
	if err != nil {
		return nil, err
	}
	var errs []error
	for _, hash := range missing {
		p := used[at[hash]]
		if p.Archive, err = c.Archive(ctx, hash); err == nil {
			p.By = by
			err = c.store.PutPackages(ctx, []odb.Package{p})
		} else if odb.KindOf(err) == odb.NotFound {
			err = nil
		}
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("restore package %s at %.12s to the ODB: %w", p.Name, hash, err))
		case p.Archive != nil:
			c.log.WarnContext(ctx, "restored missing package to the ODB", "package", p.Name, "hash", hash, "services", len(p.Services))
			continue
		}
		p.Archive = nil
		lost = append(lost, p)
	}
	return lost, errors.Join(errs...)
}
