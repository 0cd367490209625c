package odb

// AMQPConnection holds the settings of an outgoing connection of type amqp.
type AMQPConnection struct{}

func (s *OutgoingSpec) validateAMQP(*Faults) {}
