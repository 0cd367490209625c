package base

import "signalbox.internal/odb/message"

// The types of package message, which the codes below belong to.
type (
	// Cause is a stable code with its parameters.
	Cause = message.Cause
	// Notice is an English text with its cause.
	Notice = message.Notice
)

// NewCause returns a cause with parameters that are given as pairs of name and value. It omits empty values.
func NewCause(code string, pairs ...string) *Cause { return message.NewCause(code, pairs...) }

// The causes of pauses that a person must end. Each comment lists the parameters.
const (
	CauseRestore          = "restore"           // of the cluster; at, the time of the backup
	CauseSalvage          = "salvage"           // of the cluster
	CauseClusterPaused    = "cluster_paused"    // kind and name of the definition that the cluster's pause holds
	CauseOperator         = "operator"          // by
	CausePauseAfter       = "pause_after"       // of a channel; count, the limit of consecutive dead letters
	CausePositionReset    = "position_reset"    // of a channel whose table has new rows behind the saved position
	CauseJobFailures      = "job_failures"      // the job has reached its limit of consecutive failures
	CauseChangedInput     = "changed_input"     // failures have paused an integration whose input lacks fields; fields
	CauseRestoredBacklog  = "restored_backlog"  // of a channel
	CauseRestoredSource   = "restored_source"   // of a channel
	CauseRestoredRun      = "restored_run"      // of a workflow run
	CauseRestoredSchedule = "restored_schedule" // of a backup schedule
)

// The causes of pauses that end automatically.
const (
	CauseThrottled          = "throttled"           // the remote system has asked for a pause; connection, max_wait
	CauseRateLimited        = "rate_limited"        // connection
	CauseLoginRejected      = "login_rejected"      // connection
	CauseConnectionDown     = "connection_down"     // connection
	CauseTopicUnavailable   = "topic_unavailable"   // the service cannot publish
	CauseServiceUnavailable = "service_unavailable" // service
	CauseODBUnavailable     = "odb_unavailable"     // a lease or a dead letter cannot be stored
	CauseRetrying           = "retrying"            // all messages wait for a retry; count, status
	CauseNodeOffline        = "node_offline"        // the node accepts no work
	CauseChannelRestarting  = "channel_restarting"  // the channel stops, or elects its consumer
)

// The causes of warnings about outcomes. The parameter writes is content; without permission, it is an ellipsis.
const (
	CauseWriteHeld        = "write_held"         // position, writes
	CauseVaryingWriteHeld = "varying_write_held" // the decision applies to any value; position, writes
	CauseWritesOmitted    = "writes_omitted"     // writes
	CauseWriteOutOfOrder  = "write_out_of_order" // writes
	CauseOnceInterrupted  = "once_interrupted"   // after a device write
	CauseOnceShared       = "once_shared"        // it ran together with another ctx.once
	CauseWritesUnrecorded = "writes_unrecorded"  // a release repeats all of them
	CauseRetryableResult  = "retryable_result"   // the stored result is an HTTP error; status
	CauseUndoStep         = "undo_step"          // the operation undoes a workflow step
	CauseUnknownAgain     = "unknown_again"      // after a decision; at
	CauseOtherUnknown     = "other_unknown"      // after a decision; at
	CauseOtherDeliveries  = "other_deliveries"   // messages that a decision has not resent; ids
	CauseWaitsForOther    = "waits_for_other"    // a message waits for a further decision; message, key
	CausePartOfOnce       = "part_of_once"       // the write's ctx.once needs a decision too; key
	CauseStepFailed       = "step_failed"        // a run may need a retry; workflow, run
	CauseNoMessageNamed   = "no_message_named"   // an earlier release has stored the record
	CauseSearchIncomplete = "search_incomplete"  // for the messages that wait for the decision; nodes
)

// The causes of findings.
const (
	CauseODBBehind     = "odb_behind"     // the ODB is older than the running configuration
	CauseReplicaMerged = "replica_merged" // each parameter counts one kind of merged or discarded item
	CauseRunsParked    = "runs_parked"    // each parameter counts the runs that are parked for one reason

	CausePossibleGap = "possible_gap" // a broker may have dropped messages; from and to span count periods
	CauseBufferFull  = "buffer_full"  // a channel's disk buffer accepts no messages, so they stay at the broker

	CauseODBNoQuorum       = "odb_no_quorum"        // or no leader
	CauseODBReadOnly       = "odb_read_only"        // its disk is full, or nearly so
	CauseODBDamaged        = "odb_damaged"          // its file has corrupt pages
	CauseReplicaDiffers    = "replica_differs"      // from other replicas of the ODB
	CauseReplicaStopped    = "replica_stopped"      // or a witness does not respond
	CauseNodeNeverStarted  = "node_never_started"   // after it has joined
	CauseJobRunUnknown     = "job_run_unknown"      // its node failed, and it is not repeated
	CauseJobWaiting        = "job_waiting"          // for an earlier run, its group or a node
	CauseNoScheduler       = "no_scheduler"         // no node schedules jobs
	CauseFieldsMissing     = "fields_missing"       // in the input of an integration; fields
	CauseRestoreTestFailed = "restore_test_failed"  // of a backup schedule
	CauseRestoreTestNoRoom = "restore_test_no_room" // the test was skipped for lack of disk space
	CauseBackupWarning     = "backup_warning"       // the file was stored, but is incomplete or older ones remain
	CauseErrorWithheld     = "error_withheld"       // a service's error may contain message content
)

// The causes of failures to use a remote system.
const (
	CauseAddressBlocked      = "address_blocked"  // a private address that allow lacks; address
	CauseAddressReserved     = "address_reserved" // any other address that is not public, such as a cloud's metadata service
	CauseHostNotFound        = "host_not_found"
	CauseDNSFailed           = "dns_failed"
	CauseHostUnreachable     = "host_unreachable"
	CauseConnectionRefused   = "connection_refused"
	CauseConnectionLost      = "connection_lost"
	CauseNoResponse          = "no_response"
	CauseResponseLost        = "response_lost" // a request that is not idempotent may have arrived
	CauseTLSNotOffered       = "tls_not_offered"
	CauseTLSUntrusted        = "tls_untrusted"
	CauseTLSWrongHost        = "tls_wrong_host"
	CauseTLSExpired          = "tls_expired"
	CauseTLSFailed           = "tls_failed"
	CauseHostKeyChanged      = "host_key_changed"
	CauseCredentialsRejected = "credentials_rejected" //nolint:gosec // a code
	CauseLoginFailed         = "login_failed"
	CausePermissionDenied    = "permission_denied"
	CauseProxyUnreachable    = "proxy_unreachable"
	CauseProxyLogin          = "proxy_login"
	CauseProxyRejected       = "proxy_rejected"
	CauseServerError         = "server_error"
	CauseRequestRejected     = "request_rejected"
	CauseDiskFull            = "disk_full"
	CauseDatabaseMissing     = "database_missing"
	CauseDatabaseUnavailable = "database_unavailable"
	CauseTableMissing        = "table_missing"
	CauseColumnMissing       = "column_missing"
	CauseDuplicateKey        = "duplicate_key"
	CauseReferenceMissing    = "reference_missing"
	CauseNullRejected        = "null_rejected"
	CauseCheckFailed         = "check_failed"
	CauseFolderNotAllowed    = "folder_not_allowed"   // it is outside the node's file_roots
	CauseConnectionReadOnly  = "connection_read_only" // its settings do not allow writes
)

// The causes that several parts report.
const (
	CauseInputInvalid = "input_invalid" // the problem lists the validation errors
	CauseException    = "exception"     // a service has thrown an error of a named class, such as TypeError
)

// The causes of the desktop app's failures to reach a cluster, in addition to those of remote systems.
const (
	CauseNodeNotListening = "node_not_listening"
	CauseNotControlPort   = "not_control_port"
	CauseOtherCluster     = "other_cluster" // the server presents another CA
)

// The causes of the desktop app's rejections for a cluster whose release is too old.
const (
	CauseUnsupportedRelease = "unsupported_release" // name and version of the cluster
	CauseReleaseSkipped     = "release_skipped"     // binary, its version; version, that of the cluster; next, the release to install first
)

// The causes of rejected records. The parameter value is content, like the reason that it is part of.
const (
	CauseValueRequired = "value_required" // field
	CauseNotNumber     = "not_number"     // field, value
	CauseNotInteger    = "not_integer"    // field, value
	CauseNotDate       = "not_date"       // field, value, format
	CauseNotBoolean    = "not_boolean"    // field, value
	CauseNotListed     = "not_listed"     // field, value, values
	CauseTooLong       = "too_long"       // field, value, limit
	CauseTooPrecise    = "too_precise"    // field, value, limit
	CauseOutOfRange    = "out_of_range"   // field, value, limit
	CauseLookupEmpty   = "lookup_empty"   // field, value
	CauseFieldCount    = "field_count"    // count, expected

	CauseResponseError = "response_error" // value: a response with a successful status reports a failure
	CauseResponseField = "response_field" // target, field: the request was sent, but its response lacks the field
)
