package odb

import "time"

// ChannelControl is what operators have requested of a running channel. It is stored outside the
// definition, so that no change of the configuration undoes it.
type ChannelControl struct {
	Paused bool      `json:"paused,omitempty"`
	Since  time.Time `json:"since,omitzero"` // when it was last paused or resumed
	By     string    `json:"by,omitempty"`
	Polls  int       `json:"polls,omitempty"` // each increase requests an immediate poll

	// Inherited is set if a target's queue was paused together with its integration, and so resumes with it.
	Inherited bool `json:"inherited,omitempty"`

	// Restored is set from a restore until an operator decides. Pausing and resuming do not affect it.
	Restored RestoredChannel `json:"restored,omitzero"`
}

// RestoredChannel says that the original cluster may have done work of a channel after its backup: it may have
// delivered the backlog, have read beyond the stored position, or have accepted the request IDs of MCP tools.
type RestoredChannel struct {
	Backup   time.Time `json:"backup"`
	At       time.Time `json:"at"`
	Messages int64     `json:"messages,omitempty"` // in the restored backlog; the channel delivers nothing while it has any
	LastSeq  int64     `json:"last_seq,omitempty"` // of those messages
	Source   bool      `json:"source,omitempty"`   // its position, or the keys that its integration remembers; the channel calls no service
}

// Waits reports whether the channel delivers nothing until an operator decides.
func (r RestoredChannel) Waits() bool { return r.Messages > 0 || r.Source }

// WithoutBacklog returns what still needs a decision once the restored messages are deleted.
func (r RestoredChannel) WithoutBacklog() RestoredChannel {
	if !r.Source {
		return RestoredChannel{}
	}
	r.Messages, r.LastSeq = 0, 0
	return r
}

// StoresPosition reports whether only the ODB records what the channel has processed. Other sources record that
// themselves, so an older ODB does not make them repeat it.
func (s *ChannelSpec) StoresPosition() bool {
	switch s.Transport {
	case "file":
		return s.File.After == "keep" || s.File.InPlace
	case "sql":
		return s.SQL.Mode == "position"
	case "imap":
		return s.IMAP.After == "keep"
	case "amqp":
		return s.AMQP.QueueType == "stream"
	}
	return false
}

// WithChannelControls returns the same definitions with other controls, by channel ID.
func (s *Snapshot) WithChannelControls(controls map[string]ChannelControl) *Snapshot {
	next := *s
	next.controls = controls
	return &next
}

// ChannelControls returns the controls by channel ID, which the caller must not change. As with
// [Snapshot.Pause], only the snapshots that a node applies have them. s may be nil.
func (s *Snapshot) ChannelControls() map[string]ChannelControl {
	if s == nil {
		return nil
	}
	return s.controls
}
