package app

import (
	"net/http"
	"slices"
)

// announceRollout reports a rollout as a new to-do item. The page runs rollouts, so only it knows
// when one has stopped and waits for the user.
func (s *shell) announceRollout(req *http.Request) (any, error) {
	var news Incidents
	_, err := s.app.rollouts.with(req, func(rollout Rollout) (any, error) {
		target := blockingTarget(rollout)
		news = Incidents{ClusterID: target.Cluster, ClusterName: target.Name, Todo: []string{rollout.Name}}
		return rollout, nil
	})
	if err == nil {
		s.Announce(news)
	}
	return nil, err
}

// blockingTarget returns the cluster that needs a decision, or else the first that reports a problem,
// or else the first one.
func blockingTarget(rollout Rollout) RolloutTarget {
	for _, blocks := range []func(RolloutTarget) bool{
		func(t RolloutTarget) bool {
			return t.State == "failed" || t.State == "unverified" || t.State == "stopped"
		},
		func(t RolloutTarget) bool { return t.Detail != "" },
		func(RolloutTarget) bool { return true },
	} {
		if i := slices.IndexFunc(rollout.Targets, blocks); i >= 0 {
			return rollout.Targets[i]
		}
	}
	return RolloutTarget{}
}
