package autobackup

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
)

const codeDestination = "destination_failed"

var errBusy = odb.Errorf(odb.Conflict, "start backup", "", "another backup or test restore is in progress, or was just interrupted; try again shortly")

func errPaused(name string) error {
	return odb.Errorf(odb.Conflict, "start backup", name,
		"the schedule is paused because this cluster was restored; unless the original cluster still uses it, resume it with signalbox backup resume")
}

// find loads the schedule whose definition matches. name is for the error.
func (m *Manager) find(ctx context.Context, matches func(odb.Definition) bool, name string) (*schedule, error) {
	for _, def := range m.definitions() {
		if matches(def.Definition) {
			all, err := load(ctx, m.cfg.Store, def)
			if err != nil {
				return nil, err
			}
			return &all[0], nil
		}
	}
	return nil, odb.Errorf(odb.NotFound, "find backup schedule", name, "it does not exist; signalbox list backup shows the schedules")
}

func (m *Manager) named(ctx context.Context, name string) (*schedule, error) {
	return m.find(ctx, func(def odb.Definition) bool { return def.Name == name }, name)
}

// List returns all schedules with their state, by name.
func (m *Manager) List(ctx context.Context) ([]backupapi.BackupSchedule, error) {
	snap := m.snap.Load()
	if snap == nil {
		return []backupapi.BackupSchedule{}, nil
	}
	return Schedules(ctx, m.cfg.Store, snap, m.cfg.Now())
}

// Start starts a backup on this node for an account, and returns once the run is visible to all
// nodes. The error is Conflict if the schedule is paused or another run does not finish soon.
func (m *Manager) Start(ctx context.Context, name, by string) (backupapi.BackupSchedule, error) {
	s, err := m.named(ctx, name)
	if err != nil {
		return backupapi.BackupSchedule{}, err
	}
	if s.paused {
		return backupapi.BackupSchedule{}, errPaused(name)
	}
	if !m.cfg.Active() {
		return backupapi.BackupSchedule{}, odb.Errorf(odb.Conflict, "start backup", name, "node %s is starting or stopping; try again", m.cfg.Node)
	}
	result := make(chan error, 1)
	r := request{id: s.ID, by: by, started: func(err error) {
		select {
		case result <- err:
		default:
		}
	}}
	giveUp := time.NewTimer(leaseWait)
	defer giveUp.Stop()
	select {
	case m.requests <- r:
		err = <-result // underLease limits the wait
	case <-giveUp.C:
		err = errBusy
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err == nil {
		s, err = m.named(ctx, name)
	}
	if err != nil {
		return backupapi.BackupSchedule{}, err
	}
	return s.view(m.cfg.Now()), nil
}

// Resume ends the pause that a restore imposes. It does nothing if the schedule is not paused.
func (m *Manager) Resume(ctx context.Context, name string) (backupapi.BackupSchedule, error) {
	s, err := m.named(ctx, name)
	if err == nil && s.paused {
		s.paused = false
		err = s.save(ctx, m.cfg.Store)
		m.wake()
	}
	if err != nil {
		return backupapi.BackupSchedule{}, err
	}
	return s.view(m.cfg.Now()), nil
}

// Files lists the files of a schedule at its destination, as this node sees it, newest first.
func (m *Manager) Files(ctx context.Context, name string) ([]backupapi.BackupFile, error) {
	s, to, err := m.openNamed(ctx, name)
	if err != nil {
		return nil, err
	}
	defer to.release()
	own, err := to.list(ctx)
	if err != nil {
		return nil, destinationProblem(err)
	}
	files := []backupapi.BackupFile{}
	for _, f := range own {
		if !f.partial {
			files = append(files, backupapi.BackupFile{Name: f.Name, MadeAt: time.Unix(f.stamp, 0).UTC(), Bytes: f.Size, Unverified: slices.Contains(s.unverified(), f.stamp)})
		}
	}
	return files, nil
}

// Read passes one of a schedule's files to use, with the size that the destination reports. Any
// other file is NotFound.
func (m *Manager) Read(ctx context.Context, name, file string, use func(content io.Reader, size int64) error) error {
	_, to, err := m.openNamed(ctx, name)
	if err != nil {
		return err
	}
	defer to.release()
	_, own := to.owns(file)
	if own {
		err = to.read(ctx, file, use)
	}
	switch {
	case !own || isMissing(err):
		return odb.Errorf(odb.NotFound, "find backup", file, "schedule %s has no such file; signalbox backup list shows its files", name)
	case err != nil:
		return cmp.Or(ctx.Err(), destinationProblem(to.failed("read", file, err)))
	}
	return nil
}

func (m *Manager) openNamed(ctx context.Context, name string) (*schedule, *destination, error) {
	s, err := m.named(ctx, name)
	if err != nil {
		return nil, nil, err
	}
	to, err := m.open(s)
	if err != nil {
		return nil, nil, destinationProblem(err)
	}
	return s, to, nil
}

func destinationProblem(err error) error {
	return &api.Problem{Status: http.StatusFailedDependency, Code: codeDestination, Detail: describe(err)}
}
