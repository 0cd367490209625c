package odb

// IMAPSource holds the settings of a channel with the transport imap.
type IMAPSource struct{}

func (s *ChannelSpec) validateIMAP(*Faults) {}
