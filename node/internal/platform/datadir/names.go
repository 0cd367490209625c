package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"signalbox.internal/cluster"
	"signalbox.internal/node/config"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

// The folders in a node's folder; filepath.Join makes paths of these and of the files below.
const (
	Keys     = "keys"             // what nobody but the node may read
	Data     = "data"             // what the node keeps for itself
	Deploy   = "deploy"           // services that are copied there run
	Run      = "run"              // what is there while the node runs
	Upgrade  = "upgrade"          // binaries of remote upgrades
	Files    = config.FilesFolder // whose files definitions may use
	Packages = Data + "/packages"
	Logs     = Data + "/logs"     // the newest lines of its log
	Spool    = Data + "/spool"    // large blobs of running calls
	Messages = Data + "/messages" // that came through the node
	Outcomes = Data + "/outcomes" // records of device writes and results that the ODB does not have yet
	Readings = Data + "/readings" // buffered readings of devices, and their gaps

	RestoreTest  = Data + "/restore-test"  // exists only during the test restore of a scheduled backup
	BackupCopies = Data + "/backup-copies" // of the SQLite databases that a running backup is reading
)

// The files in a node's folder, beside the settings and a database of its own.
const (
	CACert     = Keys + "/" + cluster.CACertFile
	CAKey      = Keys + "/" + cluster.CAKeyFile
	NodeKey    = Keys + "/" + cluster.NodeKeyFile
	GossipKeys = Keys + "/" + cluster.GossipKeysFile
	SecretKeys = Keys + "/secrets.keys"   // the key ring that seals secrets
	BufferKeys = Keys + "/buffer.keys"    // this node's own key for buffered readings
	AdminToken = Keys + "/admin.token"    // of the first administrator
	LocalToken = Keys + "/local.token"    // lets this box in, new with each start
	MovedODB   = Keys + "/odb.moved"      // where the ODB has gone, sealed
	Members    = Data + "/members.json"   // the list of nodes as it was last read
	Seeds      = Data + "/seeds.json"     // members' addresses from the time of joining
	AuditSpool = Data + "/audit.spool"    // entries of the audit log that wait for the ODB
	Clock      = Data + "/clock.json"     // the newest time that the node has seen
	RedisLog   = Data + "/redis.log"      // the data of the embedded Redis
	Alerts     = Data + "/alerts.state"   // the node's copy of incidents and mutes
	UsedCodes  = Data + "/totp.json"      // the time steps of recent second-factor codes
	ACME       = Data + "/acme.sealed"    // the automatic certificates, encrypted
	Absence    = Data + "/absence.json"   // exists during a planned restart or upgrade
	Delivered  = Data + "/delivered.json" // whether a crash has lost successes of HL7 messages
	Info       = Run + "/node.json"       // how to reach the node that runs
	LastGood   = "snapshot.sealed"        // the last configuration that was in force, sealed
	Restore    = "restore.unfinished"     // while a restore goes on, and after one that was killed
)

// All returns the folders of a node, its own first.
func All(dir string) []string {
	out := []string{dir}
	for _, name := range []string{Keys, Data, Deploy, Run, Files} {
		out = append(out, filepath.Join(dir, name))
	}
	return out
}

// Make makes the folders of a node, as far as they are missing.
func Make(dir string) error {
	if err := atomicfile.MkdirPrivate(All(dir)...); err != nil {
		return fmt.Errorf("create node in %s: %w", dir, err)
	}
	return nil
}

// Remove removes a file of a node's folder, if it is there.
func Remove(dir, name string) error {
	if err := hostfs.Remove(filepath.Join(dir, name)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Token reads a token's file; empty when there is none.
func Token(dir, name string) string {
	text, err := hostfs.ReadFile(filepath.Join(dir, name))
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(text))
}
