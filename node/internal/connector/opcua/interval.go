package opcua

import "time"

// PollInterval implements readings.Periodic.
func (s *channelSettings) PollInterval() time.Duration { return s.Every.Std() }

// Subscribes implements readings.Subscriber.
func (*channelSettings) Subscribes() {}
