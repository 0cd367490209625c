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
		report.Add("replica", odb.FindingFault, err.Error(), "fix the reported problem; the replica retries every few seconds")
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
		report.Add("reach", odb.FindingFault, err.Error(), "start the other nodes, or check the network between them: changes require a quorum")
	} else {
		report.Add("reach", odb.FindingOK, "a quorum is reachable", "")
	}
	all, err := s.Members()
	if err != nil {
		return // the replica has stopped, and says so
	}
	voters, leader := 0, "none"
	for _, m := range all {
		if m.Voter {
			voters++
		}
		if m.Leader {
			leader = m.ID
		}
	}
	text := fmt.Sprintf("replicas: %d, voters: %d, leader: %s", len(all), voters, leader)
	if voters < 3 {
		report.Add("copies", odb.FindingWarning, text, "if the only voter is lost, changes are blocked until you intervene; add a third node")
		return
	}
	report.Add("copies", odb.FindingOK, text, "")
}
