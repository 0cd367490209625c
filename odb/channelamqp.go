package odb

// AMQPSource holds the settings of a channel with the transport amqp.
type AMQPSource struct{}

func (s *ChannelSpec) validateAMQP(*Faults) {}
