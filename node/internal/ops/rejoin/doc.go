// Package rejoin reconciles a node with an ODB that lacks part of the node's history. It merges a replica that a
// rescue has superseded, and accepts an older ODB on all nodes.
//
// The tables of a superseded replica are handled as follows:
//   - Merged: once, message_id, message, delayed and dead_letter, which also updates queue and dead_count.
//   - Only restrictions are merged: account, token, join_pass.
//   - Reported as discarded actions, from audit: definition, ref, claim, revision, change, change_set, package,
//     member, join_request, job_state, and what operators change in meta and cursor.
//   - Reported, because two histories cannot be combined: run, workflow_run with workflow_event, and the
//     positions and OAuth grants in cursor.
//   - Ignored, because they expire or describe only that database: lease, lockout, audit_head, log_start, schema,
//     and the rest of meta and cursor.
package rejoin
