package app

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"

	"signalbox.internal/app/private"
	"signalbox.internal/app/problem"
	"signalbox.internal/node/admin/client"
)

// exportPath names the file of a [RolloutExport], which is too large to write with every step.
func (r *rollouts) exportPath(id string) string { return filepath.Join(r.dir, id+".export") }

func (a *App) getRolloutExport(req *http.Request) (any, error) {
	r := a.rollouts
	r.mu.Lock()
	defer r.mu.Unlock()
	current, err := r.find(req)
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(r.exportPath(current.ID))
	if errors.Is(err, fs.ErrNotExist) || err == nil && !json.Valid(text) {
		return nil, problem.Refuse(http.StatusNotFound, client.CodeNotFound, "the rollout has no readable export; export its revision from the source again")
	}
	return json.RawMessage(text), err
}

func (a *App) putRolloutExport(req *http.Request) (any, error) {
	text, err := io.ReadAll(http.MaxBytesReader(nil, req.Body, maxUpload))
	if err != nil {
		return nil, problem.Refuse(http.StatusBadRequest, client.CodeBadRequest, "the export is truncated or exceeds %d MiB; select fewer definitions", maxUpload>>20)
	}
	var in RolloutExport
	if err := private.Decode(text, &in); err != nil {
		return nil, problem.Refuse(http.StatusBadRequest, client.CodeBadRequest, "invalid request body: %v", err)
	}
	r := a.rollouts
	r.mu.Lock()
	defer r.mu.Unlock()
	current, err := r.find(req)
	if err != nil {
		return nil, err
	}
	var f problem.Faults
	if current.Source == nil || current.Source.Revision != in.Revision {
		f.Add("/revision", "must be the revision that the rollout promotes")
	}
	if len(in.Request.Answers.Values)+len(in.Request.Local) > 0 {
		f.Add("/request", "must not contain a target's values, because they can be secrets")
	}
	if err := f.Err(); err != nil {
		return nil, err
	}
	return nil, private.Write(r.exportPath(current.ID), text)
}
