package odb

import (
	"io/fs"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/timetable"
)

var backupPath = message.Template{
	Code: "backup_path",
	Text: "must be a relative path of at most {max} bytes inside the connection's folder, such as signalbox/nightly",
}

// BackupSpec schedules backups of the cluster to a file connection.
type BackupSpec struct {
	Connection  string `json:"connection" title:"Connection" help:"The outgoing connection that stores the files: a folder, SFTP, FTP, SMB or S3. It must allow listing, reading, writing and deleting." ref:"outgoing" required:"true" types:"@files" class:"site"`
	Path        string `json:"path" title:"Folder" help:"Folder for the files, relative to the connection's folder. It is created if necessary." example:"signalbox/nightly" class:"site"`
	Cron        string `json:"cron" title:"Cron" help:"When to back up: a cron expression, or a shortcut such as @daily." default:"0 3 * * *" advanced:"true" class:"site"`
	Zone        string `json:"zone" title:"Time zone" help:"IANA time zone name." default:"UTC" example:"Europe/Warsaw" class:"site"`
	Keep        int    `json:"keep" title:"Backups to retain" help:"Older files of this schedule are deleted after a new one has been verified." default:"14" min:"1" max:"1000" class:"site"`
	Passphrase  Secret `json:"passphrase" title:"Passphrase" help:"Encrypts the files; at least 12 characters. Store a copy outside the cluster, because a backup cannot be restored without it." required:"true" class:"site"`
	Enabled     bool   `json:"enabled" title:"Enabled" help:"A disabled schedule runs only when started manually." default:"true" class:"site"`
	Description string `json:"description" title:"Description" help:"Free-form notes." multiline:"true" advanced:"true" class:"site"`
}

// maxBackupPath limits [BackupSpec.Path], in bytes.
const maxBackupPath = 500

// Rule returns when backups are due.
func (s *BackupSpec) Rule() timetable.Rule { return timetable.Rule{Cron: s.Cron, Zone: s.Zone} }

// Validate implements [Spec].
func (s *BackupSpec) Validate() Faults {
	var f Faults
	if s.Cron == "" {
		f.Report("/cron", invalid.Syntax.New("subject", "a cron expression", "example", "0 3 * * *"))
	} else {
		_, invalid := timetable.New(s.Rule())
		for _, fault := range invalid {
			f.Report("/"+fault.Field, &fault.Notice)
		}
	}
	inside := fs.ValidPath(strings.TrimSuffix(s.Path, "/")) && !strings.ContainsAny(s.Path, "\\\x00\r\n")
	if s.Path != "" && (!inside || len(s.Path) > maxBackupPath) {
		f.Report("/path", backupPath.New("max", strconv.Itoa(maxBackupPath)))
	}
	if s.Passphrase.IsOutside() {
		f.Report("/passphrase", invalid.SecretReference.New("subject", "passphrase"))
	}
	return f
}
