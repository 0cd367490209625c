package odb

// TopicSource holds the settings of a channel with the transport topic.
type TopicSource struct{}

func (s *ChannelSpec) validateTopic(*Faults) {}
