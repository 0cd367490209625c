package odb

// S3Connection holds the settings of an outgoing connection of type s3.
type S3Connection struct{}

func (s *OutgoingSpec) validateS3(*Faults) {}
