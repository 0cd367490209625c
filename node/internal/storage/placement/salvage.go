package placement

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

// Salvage replaces a damaged SQLite ODB, or the only replica of a replicated one, with a copy of its
// readable rows. A dry run only reports the outcome.
func (s *Stopped) Salvage(ctx context.Context, dryRun bool) (odb.SalvageReport, error) {
	return s.salvage(ctx, dryRun, false)
}

// SalvageSurvivor is [Stopped.Salvage] for a replica whose other members are permanently lost.
func (s *Stopped) SalvageSurvivor(ctx context.Context, dryRun bool) (odb.SalvageReport, error) {
	return s.salvage(ctx, dryRun, true)
}

func (s *Stopped) salvage(ctx context.Context, dryRun, survivor bool) (odb.SalvageReport, error) {
	dsn, err := odb.ParseDSN(s.place.Start(ctx)) // DSN would open the damaged file, which changes it
	if err != nil {
		return odb.SalvageReport{}, err
	}
	identity, err := cluster.OpenIdentity(filepath.Join(s.place.Dir, datadir.Keys))
	if err != nil {
		return odb.SalvageReport{}, err
	}
	cfg := sqldb.SalvageConfig{DryRun: dryRun, Log: s.place.Log}
	cfg.Corrupt = func(p odb.Payload) bool { return durable.Corrupt(s.place.Keyring, p) }
	if !dryRun {
		cfg.Finish = func(ctx context.Context, db *sqldb.DB, report *odb.SalvageReport) error {
			if report.RecentLost && dsn.Kind == odb.Replicated {
				if err := restoreMembers(ctx, db, s.cachedMembers(), survivor); err != nil {
					return err
				}
			}
			return s.finishSalvage(ctx, db, report, identity.ID())
		}
	}
	switch dsn.Kind {
	case "sqlite":
		return sqldb.Salvage(ctx, dsn.File, cfg)
	case odb.Replicated:
		salvage := replica.Salvage
		if survivor {
			salvage = replica.SalvageSurvivor
		}
		return salvage(ctx, identity.ID(), raftgroup.ReplicaDir(s.place.Dir, dsn.Group), cfg)
	}
	return odb.SalvageReport{}, fmt.Errorf("it is on the database server %s; use the server's own recovery tools, or restore a backup", dsn.Where())
}

// finishSalvage restores this node's membership, records the salvage, and pauses the cluster if necessary.
func (s *Stopped) finishSalvage(ctx context.Context, db *sqldb.DB, report *odb.SalvageReport, id string) error {
	var lost []string
	for _, t := range report.Tables {
		if !t.Rebuilt {
			lost = append(lost, t.Table)
		}
	}
	members, err := db.ListMembers(ctx)
	if err == nil && slices.Contains(lost, "odb_member") && !slices.ContainsFunc(members, func(m odb.Member) bool { return m.ID == id }) {
		err = db.EnrolMember(ctx, odb.Member{ID: id, Name: s.node, By: "salvage"})
	}
	if err != nil {
		return err
	}
	if report.RecentLost {
		lost = append(lost, "recent changes")
	}
	detail := "no rows were lost"
	if len(lost) > 0 {
		detail = "incomplete: " + strings.Join(lost, ", ")
	}
	_, err = db.AppendAudit(ctx, []odb.AuditEntry{{Node: s.node, Source: "cli", Action: "salvageODB", Outcome: odb.AuditDone, Detail: detail}})
	if err == nil {
		err = smallstate.LostChanges.Write(ctx, db, "salvage")
	}
	if err != nil || !report.Paused {
		return err
	}
	stopped := pause.Stopped{Dir: s.place.Dir, Cluster: s.cluster, ODB: db, Remembering: s.Remembering}
	if report.RecentLost {
		if _, err := stopped.HoldRestored(ctx, time.Time{}); err != nil {
			return err
		}
	}
	return stopped.Pause(ctx, pause.SalvageReason, true)
}
