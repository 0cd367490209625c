package odb

// FTPConnection holds the settings of an outgoing connection of type ftp.
type FTPConnection struct{}

func (s *OutgoingSpec) validateFTP(*Faults) {}
