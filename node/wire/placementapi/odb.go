package placementapi

import "signalbox.internal/node/api"

// CopyODB asks for the ODB to be moved to another database.
type CopyODB struct {
	To string `json:"to" jsonschema:"DSN of an empty database, including its password, which is stored encrypted and never shown; or replicated, to have the nodes host the ODB"`
}

// CopyStep is one line of the answer to it: progress, and last either how it
// ended or why it did not.
type CopyStep struct {
	Phase   string       `json:"phase,omitempty" jsonschema:"freeze, copy, verify or switch"`
	Table   string       `json:"table,omitempty" jsonschema:"the table being processed"`
	Rows    int64        `json:"rows,omitempty" jsonschema:"rows copied so far"`
	Done    *CopiedODB   `json:"done,omitempty" jsonschema:"the result, on the last line"`
	Problem *api.Problem `json:"problem,omitempty" jsonschema:"the error, on the last line if the copy failed"`
}

// CopiedODB says what a copy did.
type CopiedODB struct {
	ID       string     `json:"id"`
	From     string     `json:"from" jsonschema:"the old database, without credentials"`
	To       string     `json:"to" jsonschema:"the new database, without its password"`
	Revision int64      `json:"revision"`
	Rows     int64      `json:"rows"`
	FrozenMS int64      `json:"frozen_ms" jsonschema:"how long writes were blocked"`
	Followed bool       `json:"followed" jsonschema:"whether the node that ran the copy already uses the new database"`
	Tables   []TableSum `json:"tables" jsonschema:"contents verified in both databases"`
}

// TableSum is what one table holds.
type TableSum struct {
	Table  string `json:"table"`
	Rows   int64  `json:"rows"`
	SHA256 string `json:"sha256" jsonschema:"checksum of the rows in canonical form"`
}

// AcceptedODB says what was given up for an ODB that was behind.
type AcceptedODB struct {
	Revision int64 `json:"revision" jsonschema:"the revision that is now active"`
	Was      int64 `json:"was" jsonschema:"the previously active revision"`

	LostAccounts []string `json:"lost_accounts,omitempty" jsonschema:"accounts that the node knew but the ODB does not contain"`
}
