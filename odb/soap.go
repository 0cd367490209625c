package odb

// SOAPClient holds the SOAP settings of an HTTP connection.
type SOAPClient struct{}

// SOAPServer holds the SOAP settings of an HTTP channel.
type SOAPServer struct{}

func (s *OutgoingSpec) validateSOAP(*Faults) {}

func (s *ChannelSpec) validateSOAP(*Faults) {}
