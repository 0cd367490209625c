package health

import (
	"fmt"
	"path/filepath"
	"strings"

	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
)

// ConditionBackupLocal is the condition of an enabled backup schedule that stores its files on a node's own disk.
const ConditionBackupLocal = "backup_local"

// observeLocalBackups accesses no folder, because a network mount can block. A relative folder is in
// the data directory; for any other, the last backup has recorded whether it shares that disk.
func (e *evaluation) observeLocalBackups() {
	if e.ledger.schedulesUnknown {
		e.skip(odbUnreadable, ConditionBackupLocal)
		return
	}
	for _, s := range e.ledger.schedules {
		if s.Enabled && e.isLocal(s) {
			o := observe(ConditionBackupLocal, "backup", s.Name, fmt.Sprintf("Backup schedule %s stores its files on a node's own disk.", s.Name))
			o.Detail = "they would be lost with that disk; use an SFTP, FTP, SMB or S3 connection, or a folder on another host"
			e.add(o)
		}
	}
}

func (e *evaluation) isLocal(s backupapi.BackupSchedule) bool {
	to, ok := odb.Find[*odb.OutgoingSpec](e.snap, "outgoing", s.Connection)
	if !ok || to.Type != "folder" {
		return false
	}
	isRelative := !filepath.IsAbs(filepath.FromSlash(to.Folder.Root)) && !strings.HasPrefix(to.Folder.Root, "/")
	return isRelative || s.Last != nil && s.Last.Local
}
