package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/wire/hostapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
)

// clusterFiles are what an unfinished init, join or restore leaves. The node's key is not among
// them: a cluster that has admitted the key accepts a repeated join, even with a spent token.
func clusterFiles() []string {
	return []string{
		datadir.CACert, datadir.CAKey, datadir.GossipKeys, datadir.SecretKeys, datadir.AdminToken,
		datadir.Members, datadir.Seeds, datadir.RedisLog, datadir.Restore,
		"odb.sqlite", "odb.sqlite-wal", "odb.sqlite-shm", "replica",
	}
}

// beginAttempt discards the previous attempt and records this one. It returns a Conflict if the
// directory has cluster files that no attempt created, such as those of a node that lost node.toml.
func beginAttempt(dir string, action hostapi.SetupAction) error {
	if err := discardAttempt(dir, action); err != nil {
		return err
	}
	if last, _ := os.ReadFile(filepath.Join(dir, attemptFile)); action == hostapi.SetupRestore && string(last) == string(action) {
		return nil // the restore resumes
	}
	for _, name := range clusterFiles() {
		if _, err := os.Lstat(filepath.Join(dir, name)); !errors.Is(err, fs.ErrNotExist) {
			return odb.Errorf(odb.Conflict, "set up", dir, "the directory contains %s of an earlier node, but no %s; on the host, restore that file or empty the directory",
				name, config.FileName)
		}
	}
	if err := atomicfile.MkdirPrivate(dir, filepath.Join(dir, stateDir)); err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, attemptFile), []byte(action))
}

// abandonAttempt removes the files and the record of an attempt that has failed, so that files
// copied into dir later are not mistaken for its own. A restore that can resume is retained.
func abandonAttempt(dir string) error {
	if _, err := os.Lstat(filepath.Join(dir, datadir.Restore)); err == nil || config.Exists(dir) {
		return nil
	}
	return removeAll(dir, append(clusterFiles(), attemptFile)...)
}

// discardAttempt removes the files of a failed or killed attempt, so that the next one cannot
// inherit another cluster's keys. A restore that follows a restore resumes it instead.
func discardAttempt(dir string, next hostapi.SetupAction) error {
	last, err := os.ReadFile(filepath.Join(dir, attemptFile))
	if errors.Is(err, fs.ErrNotExist) || config.Exists(dir) {
		return nil
	}
	if err == nil && (next != hostapi.SetupRestore || hostapi.SetupAction(last) != next) {
		err = removeAll(dir, clusterFiles()...)
	}
	if err != nil {
		return fmt.Errorf("remove the files of an interrupted setup in %s: %w", dir, err)
	}
	return nil
}
