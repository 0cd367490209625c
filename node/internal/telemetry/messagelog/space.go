package messagelog

import (
	"fmt"
	"path/filepath"

	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/odb/syserr"
)

// checkSpace returns an error if the free disk space is below a reserve of 4 MiB or an eighth of the disk,
// whichever is smaller. The ODB needs that reserve to drain a backlog.
func (s *store) checkSpace() error {
	if disk := diskspace.Of(filepath.Dir(s.dir)); disk.Free < min(4<<20, disk.Total()/8) {
		return fmt.Errorf("the remaining disk space is reserved for the ODB: %w", syserr.DiskFull.Err())
	}
	return nil
}
