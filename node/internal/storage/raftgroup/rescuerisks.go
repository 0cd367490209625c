package raftgroup

import (
	"context"

	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/replica/comparison"
	"signalbox.internal/odb/sqldb" //nolint:depguard // only for the text that all recoveries share
)

// rescueRisks lists the possible consequences of continuing without the members that do not respond.
// The user interface translates them by code.
func rescueRisks(members []replica.Condition, selfID string) []placementapi.RescueRisk {
	risks := []placementapi.RescueRisk{
		{Code: "changes", Detail: "Configuration changes and deployments that only the lost hosts stored are discarded."},
		{Code: "messages", Detail: "Messages that only the lost hosts stored are discarded, and their last job runs may be repeated. Backlogs, and sources with a position or remembered keys, wait for your decision under To do, because those hosts may have done that work."},
		{Code: "revocations", Detail: "Revocations that only the lost hosts stored are undone: a removed account or node, a revoked token or an old password may work again."},
		{Code: "state", Detail: "The lost hosts' message logs are unavailable. With the embedded Redis, shared state may be unavailable until those nodes are replaced or removed, and may lose its latest writes."},
		{Code: "return", Detail: "A lost host that returns rejoins, unless it has been replaced or removed. Its revocations are applied, its undelivered messages become dead letters, and its other changes are discarded."},
	}
	voters, lost := 0, 0
	for _, m := range members {
		if m.Voter {
			voters++
			if !m.Answers && m.ID != selfID {
				lost++
			}
		}
	}
	if lost > voters/2 {
		risks = append(risks, placementapi.RescueRisk{Code: "split", Detail: "The lost hosts have a quorum of their own. If they are still running or return together, they can form a second cluster that delivers the same messages again. Keep them switched off."})
	}
	return risks
}

// outvotedRisk returns the risk of continuing from a replica that differed from the majority, if this one did.
func outvotedRisk(v comparison.Verdict, selfID string) []placementapi.RescueRisk {
	if !v.Outvoted(selfID) {
		return nil
	}
	return []placementapi.RescueRisk{{Code: "outvoted", Detail: "This replica differed from the majority in the last comparison. Its data becomes that of the cluster, so changes that it missed, including revocations, are undone."}}
}

// RiskWorkflows is the code of the risk that says how many workflow runs a rescue pauses.
const RiskWorkflows = "workflows"

// withPausedRuns adds that risk if the replica has unfinished runs.
func withPausedRuns(ctx context.Context, s *replica.Store, risks []placementapi.RescueRisk) []placementapi.RescueRisk {
	if n, err := s.UnfinishedWorkflowRuns(ctx); err == nil && n > 0 {
		return append(risks, placementapi.RescueRisk{Code: RiskWorkflows, Detail: sqldb.PausedRunsNote(n)})
	}
	return risks
}
