package folder

import (
	"context"
	"errors"
	"os"
	"path"

	"signalbox.internal/node/internal/connector"
)

// OpenJournal implements [file.Journals].
func (l *link) OpenJournal(ctx context.Context, name string) (journal connector.Journal, err error) {
	name = diskName(name)
	err = l.useFile(ctx, "journal", name, func(r *os.Root) error {
		folder, err := r.Stat(path.Dir(name))
		if err != nil {
			return err
		}
		existing, err := r.Lstat(name)
		if err == nil && !existing.Mode().IsRegular() {
			return errNoFile
		}
		created := errors.Is(err, os.ErrNotExist)
		f, err := r.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
		if err != nil {
			return err
		}
		if created {
			inheritGroup(r, name, folder)
			_ = f.Chmod(folder.Mode().Perm()&0o666 | 0o600) // some network file systems have no permissions
			syncParent(r, name)
		}
		journal = f
		return nil
	})
	return journal, err
}
