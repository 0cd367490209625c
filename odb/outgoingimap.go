package odb

// IMAPConnection holds the settings of an outgoing connection of type imap.
type IMAPConnection struct{}

func (s *OutgoingSpec) validateIMAP(*Faults) {}
