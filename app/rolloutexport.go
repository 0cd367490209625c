package app

import (
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"

	"signalbox.internal/app/private"
	"signalbox.internal/app/problem"
	"signalbox.internal/node/api"
)

// exportPath names the file of a [RolloutExport], which is too large to write with every step.
func (r *rollouts) exportPath(id string) string { return filepath.Join(r.dir, id+".export") }

func (a *App) getRolloutExport(req *http.Request) (any, error) {
	return a.rollouts.with(req, func(current Rollout) (any, error) {
		text, err := os.ReadFile(a.rollouts.exportPath(current.ID))
		if errors.Is(err, fs.ErrNotExist) || err == nil && !json.Valid(text) {
			return nil, problem.Refuse(http.StatusNotFound, api.CodeNotFound, "the rollout has no readable export; export its revision from the source again")
		}
		return json.RawMessage(text), err
	})
}

func (a *App) putRolloutExport(req *http.Request) (any, error) {
	in, err := problem.DecodeUpTo[RolloutExport](req, maxUpload)
	if err != nil {
		return nil, err
	}
	return a.rollouts.with(req, func(current Rollout) (any, error) {
		var f problem.Faults
		if current.Source == nil || current.Source.Revision != in.Revision {
			f.Add("/revision", "must be the revision that the rollout promotes")
		} else if in.Request.Untracked != (len(current.Source.Drift) > 0) {
			f.Add("/request/untracked", "must be set if, and only if, the rollout copies local changes back")
		}
		if len(in.Request.Answers.Values)+len(in.Request.Local) > 0 {
			f.Add("/request", "must not contain a target's values, because they can be secrets")
		}
		if err := f.Err(); err != nil {
			return nil, err
		}
		return nil, private.Store(a.rollouts.exportPath(current.ID), in)
	})
}
