package odb

// SFTPConnection holds the settings of an outgoing connection of type sftp.
type SFTPConnection struct{}

func (s *OutgoingSpec) validateSFTP(*Faults) {}
