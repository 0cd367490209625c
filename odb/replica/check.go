package replica

import (
	"context"
	"fmt"

	"signalbox.internal/odb"
)

// Check looks the group over as this replica knows it, and this replica's copy of the ODB.
// It changes nothing. What is wrong is in the report.
func (s *Store) Check(ctx context.Context) odb.CheckReport {
	report := odb.CheckReport{Kind: "replicated", Where: s.cfg.Folder, Findings: []odb.Finding{}}
	s.checkGroup(ctx, &report)
	for _, dir := range s.quarantined() {
		report.Add("damaged files", odb.FindingWarning, "the replica was damaged and has been replaced; its old files are in "+dir, "check the disk, then delete that folder")
	}
	l, err := s.enter()
	if err != nil {
		report.Add("replica", odb.FindingFault, err.Error(), "mend what it says; the replica tries again every few seconds")
		return report
	}
	defer l.leave()
	l.machine.using.RLock()
	defer l.machine.using.RUnlock()
	own := l.machine.db.Check(ctx, s.packages)
	own.Kind, own.Where = report.Kind, report.Where
	own.Findings = append(report.Findings, own.Findings...)
	return own
}

// checkGroup finds out whether there is a majority.
func (s *Store) checkGroup(ctx context.Context, report *odb.CheckReport) {
	if _, err := s.Info(ctx); err != nil {
		report.Add("reach", odb.FindingFault, err.Error(), "start the other nodes, or look at the network between them: changes need a majority")
	} else {
		report.Add("reach", odb.FindingOK, "a majority answers", "")
	}
	all, err := s.Members()
	if err != nil {
		return // the replica has stopped, and says so
	}
	voters, leader := 0, "nobody"
	for _, m := range all {
		if m.Voter {
			voters++
		}
		if m.Leader {
			leader = m.ID
		}
	}
	text := fmt.Sprintf("%d keep the ODB, %d of them vote, %s leads", len(all), voters, leader)
	if voters < 3 {
		report.Add("copies", odb.FindingWarning, text, "when the one that votes is lost, nothing can be changed until you say so: let a third node join")
		return
	}
	report.Add("copies", odb.FindingOK, text, "")
}
