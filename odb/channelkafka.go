package odb

import (
	"strconv"
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var prefetchTooSmall = message.Template{Code: "prefetch_too_small", Text: "must be 0 or at least max_in_flight ({min})"}

// KafkaSource holds the settings of a channel with the transport kafka.
type KafkaSource struct {
	Topics         []string `json:"topics" title:"Topics" help:"Names of the topics to consume. They must exist." required:"true" example:"orders" class:"portable"`
	Group          string   `json:"group" title:"Consumer group" help:"The consumer group that stores the channel's offsets. Defaults to the channel's name; a rename then moves the position to the new group." class:"site"`
	From           string   `json:"from" title:"Start position" help:"Where the first start of a group or topic begins if the group has no offset. Later starts resume at the stored position. newest: with records published from now on; oldest: with the oldest retained record." enum:"newest,oldest" default:"newest" class:"portable"`
	OrderBy        string   `json:"order_by" title:"Order by" help:"Which records are processed one at a time, in order. key: those of a partition with the same key, and those of a partition without a key; partition: all records of a partition; none: no order." enum:"key,partition,none" default:"key" advanced:"true" class:"portable"`
	Prefetch       int      `json:"prefetch" title:"Prefetch" help:"How many unprocessed records one node looks ahead to find records that can run in parallel. 0 means four times max_in_flight." min:"0" max:"10000" advanced:"true" class:"portable"`
	Balancer       string   `json:"balancer" title:"Partition assignment" help:"How the group assigns partitions. Every member must support it. Other clients usually support range by default." enum:"cooperative-sticky,range,roundrobin,sticky" default:"cooperative-sticky" advanced:"true" class:"portable"`
	CommitEvery    Duration `json:"commit_every" title:"Commit interval" help:"How often the offsets of processed records are committed. After a crash, the records processed since the last commit are delivered again." default:"1s" advanced:"true" class:"portable"`
	SessionTimeout Duration `json:"session_timeout" title:"Session timeout" help:"How long the group waits for a node that has stopped sending heartbeats before it reassigns the node's partitions. Brokers accept 6s to 30m by default." default:"30s" advanced:"true" class:"portable"`
}

func (s *ChannelSpec) validateKafka(f *Faults) {
	k := &s.Kafka
	for i, topic := range k.Topics {
		checkKafkaTopic(f, "/kafka/topics/"+strconv.Itoa(i), topic)
	}
	if len(k.Group) > 255 {
		f.Report("/kafka/group", invalid.MaxBytes.New("max", "255"))
	}
	if k.Prefetch != 0 && k.Prefetch < s.MaxInFlight {
		f.Report("/kafka/prefetch", prefetchTooSmall.New("min", strconv.Itoa(s.MaxInFlight)))
	}
	if k.CommitEvery.Std() < 10*time.Millisecond {
		f.Report("/kafka/commit_every", invalid.AtLeast.New("min", "10ms"))
	}
	if d := k.SessionTimeout.Std(); d < time.Second || d > time.Hour {
		f.Report("/kafka/session_timeout", invalid.Between.New("min", "1s", "max", "1h"))
	}
}
