package replica

import (
	"context"
	"fmt"

	"signalbox.internal/odb"
)

// Check inspects the group, as this replica sees it, and the local copy of the ODB. It changes
// nothing and returns any problems in the report.
func (s *Store) Check(ctx context.Context) odb.CheckReport {
	report := odb.CheckReport{Kind: "replicated", Where: s.cfg.Folder, Findings: []odb.Finding{}}
	s.checkGroup(ctx, &report)
	for _, dir := range s.quarantineFolders() {
		report.Add("damaged files", odb.FindingWarning, "the replica was damaged and has been replaced; its old files are in "+dir, "check the disk, then delete that folder")
	}
	for _, dir := range s.outvotedFolders() {
		report.Add("replaced files", odb.FindingWarning, "a repair has replaced the replica; its old files are in "+dir, "delete that folder when you no longer need its data")
	}
	inst, err := s.acquire()
	if err != nil {
		report.Add("replica", odb.FindingFault, err.Error(), "fix the reported problem; the replica retries every few seconds")
		return report
	}
	defer inst.release()
	inst.fsm.dbMu.RLock()
	defer inst.fsm.dbMu.RUnlock()
	s.checkStoredTime(ctx, inst, &report)
	local := inst.fsm.db.Check(ctx, s.packages)
	local.Kind, local.Where = report.Kind, report.Where
	local.Findings = append(report.Findings, local.Findings...)
	return local
}

// checkGroup reports whether a quorum is reachable and how many voters there are.
func (s *Store) checkGroup(ctx context.Context, report *odb.CheckReport) {
	if _, err := s.Info(ctx); err != nil {
		report.Add("reach", odb.FindingFault, err.Error(), "start the other nodes, or check the network between them: changes require a quorum")
	} else {
		report.Add("reach", odb.FindingOK, "a quorum is reachable", "")
	}
	all, err := s.Members()
	if err != nil {
		return // the replica has stopped, which Check reports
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
