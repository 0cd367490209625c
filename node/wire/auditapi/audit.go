package auditapi

import (
	"encoding/json"
	"time"

	"signalbox.internal/odb"
)

// AuditPage is a part of the audit log, oldest first.
type AuditPage struct {
	Entries []odb.AuditEntry `json:"entries"`
	Head    odb.AuditHead    `json:"head" jsonschema:"head of the log, read after the entries"`
	Start   *odb.LogStart    `json:"start,omitempty" jsonschema:"start of the log if older entries were removed; the chain continues from its hash"`
}

// RevisionPage is a part of the change log, oldest first.
type RevisionPage struct {
	Revisions []ChainedRevision `json:"revisions"`
	Newest    int64             `json:"newest" jsonschema:"the latest revision, read after the others"`
	Start     *odb.LogStart     `json:"start,omitempty" jsonschema:"start of the log if older revisions were removed; the chain continues from its hash"`
}

// ChainedRevision is a revision with all that its hash is made of.
type ChainedRevision struct {
	Revision int64           `json:"revision"`
	At       time.Time       `json:"at"`
	Actor    odb.Actor       `json:"actor"`
	Reason   string          `json:"reason,omitempty"`
	Hash     string          `json:"hash,omitempty" jsonschema:"absent for revisions created before the ODB stored hashes"`
	Changes  []ChainedChange `json:"changes"`
}

// ChainedChange is a change as the change log has it. The specs are texts, so that
// not a byte of them changes on the way.
type ChainedChange struct {
	Op      odb.Op  `json:"op"`
	ID      string  `json:"id"`
	Kind    string  `json:"kind"`
	Name    string  `json:"name"`
	OldName string  `json:"old_name,omitempty"`
	Version int64   `json:"version"`
	Before  *string `json:"before,omitempty" jsonschema:"spec before the change; absent for a create"`
	After   *string `json:"after,omitempty" jsonschema:"spec after the change; absent for a delete"`
}

// NewChainedRevision returns r as it travels.
func NewChainedRevision(r odb.Revision) ChainedRevision {
	out := ChainedRevision{Revision: r.Revision, At: r.At, Actor: r.Actor, Reason: r.Reason, Hash: r.Hash, Changes: []ChainedChange{}}
	if y := r.At.Year(); y < 0 || y > 9999 { // no JSON holds it; the hash tells that it is wrong
		out.At = time.Time{}
	}
	for _, e := range r.Changes {
		out.Changes = append(out.Changes, ChainedChange{
			Op: e.Op, ID: e.ID, Kind: e.Kind, Name: e.Name, OldName: e.OldName, Version: e.Version,
			Before: specText(e.Before), After: specText(e.After),
		})
	}
	return out
}

func specText(spec json.RawMessage) *string {
	if spec == nil {
		return nil
	}
	text := string(spec)
	return &text
}

// Chained returns r as [odb.Chain] takes it.
func (r ChainedRevision) Chained() odb.Revision {
	out := odb.Revision{Revision: r.Revision, At: r.At, Actor: r.Actor, Reason: r.Reason, Hash: r.Hash}
	for i, e := range r.Changes {
		l := odb.LogEntry{
			Revision: r.Revision, Seq: i, At: r.At,
			Op: e.Op, ID: e.ID, Kind: e.Kind, Name: e.Name, OldName: e.OldName, Version: e.Version,
		}
		if e.Before != nil {
			l.Before = json.RawMessage(*e.Before)
		}
		if e.After != nil {
			l.After = json.RawMessage(*e.After)
		}
		out.Changes = append(out.Changes, l)
	}
	return out
}
