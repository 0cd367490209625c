package app

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/go-chi/chi/v5"

	"signalbox.internal/app/private"
	"signalbox.internal/app/problem"
	"signalbox.internal/node/api"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

const (
	rolloutDir        = "rollouts"
	rolloutFormat     = 1
	maxRollouts       = 200
	maxObserveSeconds = 3600
)

// rolloutFile is the content of rollouts/ID.json.
type rolloutFile struct {
	Format  int     `json:"format"`
	Rollout Rollout `json:"rollout"`
}

// rollouts stores each rollout in its own file, so that a damaged file loses only one.
type rollouts struct {
	dir string

	mu  sync.Mutex
	all map[string]Rollout
}

// openRollouts reads the stored rollouts. It renames unreadable files and reports them in notice.
func openRollouts(dir string, now time.Time) (r *rollouts, notice string, err error) {
	r = &rollouts{dir: filepath.Join(dir, rolloutDir), all: map[string]Rollout{}}
	entries, err := os.ReadDir(r.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, "", err
	}
	for _, entry := range entries {
		id, isRollout := strings.CutSuffix(entry.Name(), ".json")
		if !isRollout {
			continue
		}
		var file rolloutFile
		err := private.Load(r.path(id), &file)
		if err == nil && (file.Format != rolloutFormat || file.Rollout.ID != id) {
			err = errors.New("the file was renamed, or written by a different version of this app")
		}
		if err == nil {
			r.all[id] = file.Rollout
			continue
		}
		text, err := private.SetAside(r.path(id), now, err)
		if err != nil {
			return nil, "", err
		}
		notice += " " + text
	}
	return r, notice, atomicfile.MkdirAll(r.dir)
}

func (r *rollouts) path(id string) string { return filepath.Join(r.dir, id+".json") }

// store writes the next version of a rollout. The caller holds r.mu.
func (r *rollouts) store(next Rollout) (any, error) {
	if err := validateRollout(next); err != nil {
		return nil, err
	}
	next.Version++
	if err := private.Store(r.path(next.ID), rolloutFile{Format: rolloutFormat, Rollout: next}); err != nil {
		return nil, err
	}
	r.all[next.ID] = next
	return next, nil
}

// with calls use with the rollout that a request names, while it holds r.mu.
func (r *rollouts) with(req *http.Request, use func(Rollout) (any, error)) (any, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	found, exists := r.all[chi.URLParam(req, "id")]
	if !exists {
		return nil, problem.Refuse(http.StatusNotFound, api.CodeNotFound, "the rollout does not exist; it may have been deleted")
	}
	return use(found)
}

func validateRollout(in Rollout) error {
	var f problem.Faults
	if strings.TrimSpace(in.Name) == "" || utf8.RuneCountInString(in.Name) > maxName {
		f.Add("/name", "must have 1 to %d characters", maxName)
	}
	if in.ObserveSeconds < 0 || in.ObserveSeconds > maxObserveSeconds {
		f.Add("/observe_seconds", "must be 0 to %d", maxObserveSeconds)
	}
	if (in.Source == nil) == (len(in.Binaries) == 0) {
		f.Add("/source", "either a source or binaries are required")
	}
	if len(in.Targets) == 0 {
		f.Add("/targets", "at least one cluster is required")
	}
	seen := map[string]bool{}
	for i, target := range in.Targets {
		if seen[target.Cluster] {
			f.Add("/targets/"+strconv.Itoa(i), "the cluster is listed twice")
		}
		seen[target.Cluster] = true
	}
	return f.Err()
}

func (a *App) listRollouts(*http.Request) (any, error) {
	r := a.rollouts
	r.mu.Lock()
	defer r.mu.Unlock()
	items := slices.AppendSeq([]Rollout{}, maps.Values(r.all))
	slices.SortFunc(items, func(x, y Rollout) int { return cmp.Or(y.Created.Compare(x.Created), cmp.Compare(x.ID, y.ID)) })
	return api.List[Rollout]{Items: items}, nil
}

func (a *App) createRollout(req *http.Request) (any, error) {
	in, err := problem.Decode[Rollout](req)
	if err != nil {
		return nil, err
	}
	r := a.rollouts
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.all) >= maxRollouts && validateRollout(in) == nil {
		if err := r.evict(); err != nil {
			return nil, err
		}
	}
	in.ID, in.Version, in.Created = newID(), 0, a.cfg.Now().UTC()
	return r.store(in)
}

func (a *App) updateRollout(req *http.Request) (any, error) {
	in, err := problem.DecodeUpTo[Rollout](req, maxUpload) // it has the answers of every cluster
	if err != nil {
		return nil, err
	}
	return a.rollouts.with(req, func(current Rollout) (any, error) {
		if in.Version != current.Version {
			return nil, problem.Refuse(http.StatusConflict, api.CodeConflict, "the rollout was changed in another window; check its state before you continue")
		}
		in.ID, in.Created = current.ID, current.Created
		return a.rollouts.store(in)
	})
}

func (a *App) deleteRollout(req *http.Request) (any, error) {
	return a.rollouts.with(req, func(current Rollout) (any, error) {
		return nil, a.rollouts.remove(current.ID)
	})
}

// remove deletes a rollout and its export. The caller holds r.mu.
func (r *rollouts) remove(id string) error {
	for _, path := range []string{r.exportPath(id), r.path(id)} {
		if err := hostfs.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	delete(r.all, id)
	return nil
}

// evict removes the oldest finished promotion to a single cluster, because every copy adds one.
// The caller holds r.mu.
func (r *rollouts) evict() error {
	finished := slices.DeleteFunc(slices.Collect(maps.Values(r.all)), func(one Rollout) bool {
		final := "done"
		if one.Reverting {
			final = "rolled_back"
		} else if one.Aborted {
			final = "skipped"
		}
		return one.Source == nil || len(one.Targets) != 1 || one.Targets[0].State != final
	})
	if len(finished) == 0 {
		return problem.Refuse(http.StatusConflict, api.CodeConflict, "the app stores at most %d rollouts; delete a finished one first", maxRollouts)
	}
	return r.remove(slices.MinFunc(finished, func(x, y Rollout) int { return x.Created.Compare(y.Created) }).ID)
}
