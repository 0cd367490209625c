package tests_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
)

// scheduleTo returns the schedule "nightly", which retains one file, and its connection.
func scheduleTo(t *testing.T, connection map[string]any, cron string) string {
	t.Helper()
	spec, err := json.Marshal(connection)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("- {kind: outgoing, name: vault, spec: %s}\n- {kind: backup, name: nightly, spec: {connection: vault, path: sb, keep: 1, cron: %q, passphrase: %s}}",
		spec, cron, phrase)
}

const leapDays = "0 3 29 2 *"

func folderAt(root string) map[string]any {
	return map[string]any{"type": "folder", "folder": map[string]any{"root": root}}
}

// awaitSchedule waits until the only schedule meets a condition.
func awaitSchedule(t *testing.T, c *client.Client, done func(backupapi.BackupSchedule) bool) (s backupapi.BackupSchedule) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		all, err := c.List(t.Context(), backupapi.ListBackupSchedules, wire.None{})
		if err != nil || len(all) != 1 || !done(all[0]) {
			return fmt.Errorf("the schedules are %+v: %w", all, err)
		}
		s = all[0]
		return nil
	})
	return s
}

func runSchedule(t *testing.T, c *client.Client) backupapi.BackupSchedule {
	t.Helper()
	if _, err := c.Call(t.Context(), backupapi.RunBackup, wire.Name{Name: "nightly"}); err != nil {
		t.Fatal(err)
	}
	return awaitSchedule(t, c, func(s backupapi.BackupSchedule) bool { return s.Running == nil })
}

// storeBackup runs the schedule, requires that only the new file remains, and returns its content.
func storeBackup(t *testing.T, c *client.Client) []byte {
	t.Helper()
	s := runSchedule(t, c)
	if s.Error != "" || s.Last.Warning != "" || s.Test.Error != "" {
		t.Fatalf("the backup has a problem: %q, %+v, %+v", s.Error, s.Last, s.Test)
	}
	files, err := c.List(t.Context(), backupapi.ListBackupFiles, wire.Name{Name: "nightly"})
	if err != nil || len(files) != 1 || files[0].Name != s.Last.File || files[0].Unverified {
		t.Fatalf("the files are %+v, want only %s: %v", files, s.Last.File, err)
	}
	var content bytes.Buffer
	if err := c.DownloadBackup(t.Context(), "nightly", s.Last.File, &content); err != nil || int64(content.Len()) != s.Last.Bytes {
		t.Fatalf("downloaded %d of %d bytes: %v", content.Len(), s.Last.Bytes, err)
	}
	return content.Bytes()
}

// awaitBackupAlert waits until the schedule's alert contains a text or, for "", has been resolved.
func awaitBackupAlert(t *testing.T, c *client.Client, want string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		alerts, err := c.Call(t.Context(), alertapi.ListAlerts, wire.None{})
		got := ""
		if i := slices.IndexFunc(alerts.Items, func(a alertapi.Alert) bool { return a.Rule == "backup-failed" }); i >= 0 {
			got = alerts.Items[i].Message + " " + alerts.Items[i].Detail
		}
		if err != nil || !strings.Contains(got, want) || want == "" && got != "" {
			return fmt.Errorf("the alert is %q, want %q: %w", got, want, err)
		}
		return nil
	})
}

// restoreScheduled restores a downloaded file into a new node.
func restoreScheduled(t *testing.T, content []byte, dsn string) *nodetest.Node {
	t.Helper()
	file := filepath.Join(t.TempDir(), "downloaded.sbx")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return restoreFrom(t, file, dsn, &logText{})
}

func TestScheduledBackupToOpenSSH(t *testing.T) {
	t.Parallel()
	server := testservers.OpenSSH(t)
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"cluster": "acme", "service_memory": "48MiB"}})
	n.Apply(scheduleTo(t, map[string]any{
		"type": "sftp", "host": server.Host, "port": server.Port, "allow": []string{"127.0.0.0/8"}, "username": server.User,
		"sftp": map[string]any{"private_key": server.Key, "host_key": server.Fingerprints["ed25519"]},
	}, leapDays))
	content := storeBackup(t, n.API)
	foreign := filepath.Join(server.Root, "sb", "cluster.sbx")
	if err := os.WriteFile(foreign, content, 0o600); err != nil {
		t.Fatal(err)
	}

	server.Stop()
	if s := runSchedule(t, n.API); s.Failures == 0 {
		t.Fatalf("a backup to a stopped server: %+v", s)
	}
	awaitBackupAlert(t, n.API, "The last backup of schedule nightly failed.")
	server.Start()
	recovers := func(c *client.Client) {
		t.Helper()
		testkit.Succeeds(t, func() error {
			_, err := c.Call(t.Context(), backupapi.RunBackup, wire.Name{Name: "nightly"})
			return err
		})
		s := awaitSchedule(t, c, func(s backupapi.BackupSchedule) bool { return s.Running == nil })
		awaitBackupAlert(t, c, "")
		if left, _ := filepath.Glob(filepath.Join(server.Root, "sb", "*")); !slices.Equal(left, []string{foreign, filepath.Join(server.Root, "sb", s.Last.File)}) {
			t.Errorf("the server has %q, want the foreign file and %s", left, s.Last.File)
		}
	}
	if !testkit.In(testkit.Chaos) {
		recovers(n.API)
	}
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}

	restored := restoreScheduled(t, content, "replicated")
	awaitBackupAlert(t, restored.API, "is paused because the cluster was restored")
	if _, err := restored.API.Call(t.Context(), backupapi.RunBackup, wire.Name{Name: "nightly"}); err == nil || !strings.Contains(err.Error(), "backup resume") {
		t.Errorf("running a paused schedule: %v", err)
	}
	if _, err := restored.API.Call(t.Context(), backupapi.ResumeBackup, wire.Name{Name: "nightly"}); err != nil {
		t.Fatal(err)
	}
	if testkit.In(testkit.Chaos) { // the lease of the run that wrote the backup takes 55 s to expire
		recovers(restored.API)
	}
}

func TestScheduledBackupToFTPAndS3(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	for typ, connection := range map[string]func(*testing.T) (*testservers.Server, map[string]any){
		"ftp": func(t *testing.T) (*testservers.Server, map[string]any) {
			s := testservers.VSFTPD(t, testservers.ExplicitTLS)
			return s.Server, map[string]any{"tls": map[string]any{"mode": "starttls", "ca": s.CA}}
		},
		"s3": func(t *testing.T) (*testservers.Server, map[string]any) {
			s := testservers.MinIO(t)
			c, err := minio.New(s.Address(), &minio.Options{Creds: credentials.NewStaticV4(s.User, s.Password, ""), Region: "us-east-1"})
			if err == nil {
				err = c.MakeBucket(t.Context(), "vault", minio.MakeBucketOptions{})
			}
			if err != nil {
				t.Fatal(err)
			}
			return s, map[string]any{"username": s.User, "password": s.Password, "tls": map[string]any{"mode": "none"}, "s3": map[string]any{"bucket": "vault"}}
		},
	} {
		t.Run(typ, func(t *testing.T) {
			server, spec := connection(t)
			spec["type"], spec["host"], spec["port"], spec["allow"] = typ, server.Host, server.Port, []string{"127.0.0.0/8"}
			n := nodetest.Start(t, nodetest.Options{})
			n.Apply(scheduleTo(t, spec, leapDays))
			storeBackup(t, n.API)
			storeBackup(t, n.API)
		})
	}
}

// A node of a replicated cluster is killed while it backs up.
func TestScheduledBackupSurvivesItsNode(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	shared := t.TempDir()
	fleet := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 3, ODB: "replicated", Settings: map[string]string{"file_roots": shared}})
	first, other := fleet.Boxes[0], fleet.Boxes[1]
	apply := func(cron string) {
		if _, err := other.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "b.yaml", Text: scheduleTo(t, folderAt(shared), cron)}}})); err != nil {
			t.Fatal(err)
		}
	}
	apply(leapDays)
	testkit.Succeeds(t, func() error {
		group, err := other.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		if err == nil && group.Spare == 0 {
			err = fmt.Errorf("the ODB cannot lose a node yet: %+v", group)
		}
		return err
	})
	storeBackup(t, other.API)
	if s, err := first.API.Call(t.Context(), backupapi.RunBackup, wire.Name{Name: "nightly"}); err != nil || s.Running == nil {
		t.Fatalf("started %+v: %v", s, err)
	}
	first.Kill()
	awaitBackupAlert(t, other.API, "node "+first.Name+" failed")
	apply("*/10 * * * * *")
	awaitBackupAlert(t, other.API, "")
	apply(leapDays)
	awaitSchedule(t, other.API, func(s backupapi.BackupSchedule) bool { return s.Running == nil })
	storeBackup(t, other.API)
	if left, err := os.ReadDir(filepath.Join(shared, "sb")); err != nil || len(left) != 1 {
		t.Errorf("the folder has %v, want one file: %v", left, err)
	}
}
