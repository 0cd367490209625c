package admin

import (
	"context"
	"io"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Alerts are the cluster's incidents and their notifications. No method needs the ODB.
type Alerts interface {
	List(ctx context.Context) api.Alerts
	Events(ctx context.Context, incident, after string, limit int) api.AlertEvents
	Acknowledge(ctx context.Context, id, by string) (api.Alert, error)
	Mute(ctx context.Context, r api.MuteRequest, by string) (api.AlertMute, error)
	Unmute(ctx context.Context, id, by string) error
	Test(ctx context.Context, notifier string) (api.NotifierTest, error)
}

// Backups makes backups of the cluster.
type Backups interface {
	// Backup streams the whole cluster to w, encrypted to the passphrase; by is the
	// account that asks. A passphrase that is too weak is Invalid, before anything
	// is written. The passphrase is neither kept nor logged.
	Backup(ctx context.Context, passphrase, by string, w io.Writer) (api.Backup, error)
	// InspectBackup reads a backup to its end and tells what is in it. A file that is
	// none, is damaged or that the passphrase does not open is Invalid.
	InspectBackup(ctx context.Context, passphrase string, r io.Reader) (api.InspectedBackup, error)
}

// BackupSchedules runs the definitions of the kind backup; *autobackup.Manager implements it.
type BackupSchedules interface {
	List(ctx context.Context) ([]api.BackupSchedule, error)
	// Start returns once the backup has started. Conflict if the schedule is paused or another run is in progress.
	Start(ctx context.Context, name, by string) (api.BackupSchedule, error)
	Resume(ctx context.Context, name string) (api.BackupSchedule, error)
	Files(ctx context.Context, name string) ([]api.BackupFile, error)
	// Read passes a file of the schedule to use, with its reported size.
	Read(ctx context.Context, name, file string, use func(content io.Reader, size int64) error) error
	// Exclusive returns the lock that allows one backup at a time on this node.
	Exclusive() *sync.Mutex
}

// Channels reports on the channels of all nodes; channelview.View implements it.
type Channels interface {
	Files(ctx context.Context, q connector.FileQuery) api.ChannelFiles
	LastMessages(ctx context.Context) api.LastMessages
}

// ClusterUpgrades upgrades all nodes and witnesses to signed binaries.
type ClusterUpgrades interface {
	// Members lists the nodes and witnesses.
	Members(ctx context.Context) ([]api.UpgradeMember, error)
	// Upload verifies and stores a binary. size is negative if it is unknown.
	Upload(ctx context.Context, binary io.Reader, size int64, signature string) (api.UpgradeBinary, error)
	// Begin starts an upgrade to uploaded binaries, which are identified by their SHA-256.
	Begin(ctx context.Context, binaries []string, timeout time.Duration, by string) (api.ClusterUpgrade, error)
	// State returns the progress of the latest upgrade.
	State(ctx context.Context) (api.ClusterUpgrade, error)
	// Abort starts a rollback. It returns a Conflict if that is not possible.
	Abort(ctx context.Context, by string) (api.ClusterUpgrade, error)
}

// ConnectionTester tests outgoing connections that need not be saved; *outgoing.Manager implements it.
type ConnectionTester interface {
	Test(ctx context.Context, name string, spec *odb.OutgoingSpec) api.ConnectionTest
	Target(spec *odb.OutgoingSpec) string
}

// Dictionaries reads and writes the tables of dictionaries.
type Dictionaries interface {
	// ReadTable returns the table of a file as a definition has it, and what is odd about it.
	ReadTable(in api.ImportDictionary) (table string, notes []string, err error)
	// WriteTable writes the table of a definition as csv or json. Unless raw is set, CSV
	// fields that look like formulas are marked as text.
	WriteTable(spec *odb.DictionarySpec, format string, raw bool) ([]byte, error)
	// Translate translates as services have it done on this node.
	Translate(name, from, to, code string) (api.Translated, error)
}

// Health is the cluster's health model.
type Health interface {
	// Summary returns the state and the most severe findings. It blocks for a few seconds at most.
	Summary(ctx context.Context) api.ClusterHealth
	// Rules returns the effective alert rules.
	Rules() []api.AlertRule
}

// KeyValues is the key/value store of the cluster. Its errors are [*api.Problem] or
// [*odb.Error].
type KeyValues interface {
	// List returns entries by their keys, without their values.
	List(ctx context.Context, prefix, after string, limit int) (api.KeyValues, error)
	// Show returns an entry with its value; NotFound when there is none.
	Show(ctx context.Context, key string) (api.KeyValue, error)
	// Put stores a value; Conflict when something else is there than the caller wants.
	Put(ctx context.Context, key string, in api.SetKeyValue) (api.KeyValue, error)
	// Remove removes an entry of any type; NotFound when there is none.
	Remove(ctx context.Context, key string) error
}

// Messages are what came through the cluster; every node is asked.
type Messages interface {
	// List answers one page, the newest first. Only with content may the search look into it.
	List(ctx context.Context, q api.MessageQuery, content bool) (api.Messages, error)
	// Groups returns the unresolved messages grouped by cause.
	Groups(ctx context.Context, q api.FailureGroupQuery) (api.FailureGroups, error)
	// Content returns what is kept of the content of a message.
	Content(ctx context.Context, id string) (api.MessageContent, error)
	// Trace tells what the nodes noted under a correlation id; without requests and runs.
	Trace(ctx context.Context, cid string) (api.Trace, error)
	// Resend sends messages again on behalf of an account.
	Resend(ctx context.Context, in api.Resend, by messagelog.Caller) (api.ResentMessages, error)
	// Discard resolves failed messages on behalf of an account without processing them.
	Discard(ctx context.Context, in api.Discard, by messagelog.Caller) (api.DiscardedMessages, error)
}

// ODBTools work on the ODB itself.
type ODBTools interface {
	// CheckODB looks the ODB over. What is wrong with it is in the report.
	CheckODB(ctx context.Context) (odb.CheckReport, error)
	// CopyODB moves the ODB to the database of a DSN, on behalf of somebody. No
	// error and no progress shows the DSN's password.
	CopyODB(ctx context.Context, dsn, by string, progress func(api.CopyStep)) (api.CopiedODB, error)
}

// Replicas compares and repairs the replicas of a replicated ODB.
type Replicas interface {
	// CheckReplicas compares them and adds the result to report. It adds nothing for another kind of ODB.
	CheckReplicas(ctx context.Context, report *odb.CheckReport)
	// RepairReplica replaces the outvoted replica of a node or witness, by name or ID.
	RepairReplica(ctx context.Context, name string) (api.RepairedODB, error)
}

// OriginStore stores the record of promotions; *durable.Store is one.
type OriginStore interface {
	project.CursorReader
	odb.Journals
	// AdmitJournal returns an error while a member of the cluster does not support the record.
	AdmitJournal(ctx context.Context) error
}

// Pause reviews and resumes a paused cluster; resume.Manager implements it.
type Pause interface {
	// Summary returns nil unless the cluster is paused.
	Summary() *api.ClusterPause
	Review(ctx context.Context) api.ClusterPause
	Resume(ctx context.Context, in api.ResumeCluster) error
}

// EncryptedMessages are the queued messages, dead letters and cursors in the ODB; see [durable.Store].
type EncryptedMessages interface {
	Reencrypt(ctx context.Context, duration time.Duration) (durable.Reencryption, error)
	KeyUsage(ctx context.Context) (byKey map[string]int, unreadable int, err error)
	Supersede(ctx context.Context, current string, old ...string) error
	PurgeUnreadable(ctx context.Context, queue string) (int64, error)
	Check(ctx context.Context, report *odb.CheckReport)
}

// Diagnosis tells what the processes of the nodes are like; *diagnosis.Nodes is one.
type Diagnosis interface {
	// CollectReports asks all nodes for one thing: system, metrics or goroutines.
	CollectReports(ctx context.Context, what string) []api.NodeText
	// Profile makes a profile of a node; that of the processor takes as long as d says.
	Profile(ctx context.Context, node, kind string, d time.Duration) ([]byte, error)
}

// Topics are the cluster's durable topics.
type Topics interface {
	Subscriptions(ctx context.Context) ([]api.Subscription, error)
	// Publish returns a [*service.Error] if the message is rejected.
	Publish(ctx context.Context, cid, topic string, in api.Publish) (api.Published, error)
	// Purge returns the number of deleted messages, also with an error.
	Purge(ctx context.Context, id string) (int64, error)
}

// Trials run undeployed code with the stored input of a message, or with sample input. Run and Call
// return a [*engine.BuildError] if the package does not compile.
type Trials interface {
	Run(ctx context.Context, src deploy.Source, message string, live bool) (api.Trial, error)
	Call(ctx context.Context, src deploy.Source, c *service.Call, live bool) (api.Trial, error)
}

// Workflows reads and changes the runs of workflows. Its results are not redacted.
type Workflows interface {
	Workflows(ctx context.Context) ([]api.Workflow, error)
	Show(ctx context.Context, workflow, id string) (api.WorkflowRunDetail, error)
	Act(ctx context.Context, action, account string, in api.WorkflowAction) ([]api.WorkflowOutcome, error)
	// Needed maps each service to the workflows whose open runs need it.
	Needed(ctx context.Context) (map[string][]string, error)
}
