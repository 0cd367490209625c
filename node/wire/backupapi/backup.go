package backupapi

import (
	"time"

	"signalbox.internal/odb"
)

// BackupRequest asks for a backup of the whole cluster.
type BackupRequest struct {
	Passphrase string `json:"passphrase" jsonschema:"passphrase that encrypts the backup: at least 12 characters, not repetitive; it is never stored"`
}

// Backup says what a backup holds.
type Backup struct {
	Cluster  string       `json:"cluster"`
	MadeAt   time.Time    `json:"made_at"`
	Revision int64        `json:"revision"`
	Parts    []BackupPart `json:"parts"`

	OmittedDatabases string `json:"omitted_databases,omitempty" jsonschema:"which SQLite databases of data_folder the backup lacks, and why"`
}

// BackupPart is one part of a backup.
type BackupPart struct {
	Name   string `json:"name"`
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"`
}

// InspectedBackup says what is in a backup, read to its last byte.
type InspectedBackup struct {
	Backup
	By      string `json:"by,omitempty" jsonschema:"account that created the backup; absent if it was created while the node was stopped"`
	Node    string `json:"node"`
	Version string `json:"version" jsonschema:"Signalbox version that created the backup"`
	ODBKind string `json:"odb_kind"`
	Schema  int    `json:"schema"`
	CA      string `json:"ca" jsonschema:"SHA-256 of the cluster's CA certificate"`
	Bytes   int64  `json:"bytes" jsonschema:"file size"`

	Missing []MissingPackage `json:"missing,omitempty" jsonschema:"service code missing from the backup; these services will not run after a restore; absent if complete"`
}

// MissingPackage is code that definitions of services name and that is not there.
type MissingPackage struct {
	Package  string   `json:"package"`
	Hash     string   `json:"hash"`
	Services []string `json:"services"`
}

// NewMissing shows packages that are not there.
func NewMissing(lost []odb.Package) []MissingPackage {
	var out []MissingPackage
	for _, p := range lost {
		out = append(out, MissingPackage{Package: p.Name, Hash: p.Hash, Services: p.Services})
	}
	return out
}

// PassphraseHeader carries the passphrase of a backup that is inspected, percent-encoded.
const PassphraseHeader = "X-Passphrase"

// LastBackup tells of the newest backup.
type LastBackup struct {
	At       time.Time `json:"at"`
	By       string    `json:"by" jsonschema:"account that created the backup; empty if it was created while the node was stopped"`
	Revision int64     `json:"revision"`
	Bytes    int64     `json:"bytes,omitempty" jsonschema:"file size; absent if unknown, such as after a restore"`

	OmittedDatabases string `json:"omitted_databases,omitempty" jsonschema:"which SQLite databases of data_folder the backup lacks, and why"`
}

// The trailers of a backup's answer: one of them comes after the last byte.
const (
	BackupDone   = "X-Backup"       // a [Backup] as JSON
	BackupFailed = "X-Backup-Error" // why the answer is no backup
)
