package kafka_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
)

// deleteGroup has the effect of expired offsets. It fails while the group has members.
func (c *cluster) deleteGroup(name string) error {
	request := kmsg.NewPtrDeleteGroupsRequest()
	request.Groups = []string{name}
	response, err := request.RequestWith(c.t.Context(), c.client())
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(response.Groups[0].ErrorCode)
}

func (c *cluster) grow(partitions int32) {
	c.t.Helper()
	request := kmsg.NewPtrCreatePartitionsRequest()
	request.Topics = []kmsg.CreatePartitionsRequestTopic{{Topic: topic, Count: partitions}}
	check(c.t, kerr.ErrorForCode(must(request.RequestWith(c.t.Context(), c.client()))(c.t).Topics[0].ErrorCode))
}

// setOffset resets an empty group's offset in partition 0, as an operator does.
func (c *cluster) setOffset(name string, offset int64) {
	c.t.Helper()
	p := kmsg.NewOffsetCommitRequestTopicPartition()
	p.Offset = offset
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group = name
	request.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: topic, TopicID: c.TopicInfo(topic).TopicID, Partitions: []kmsg.OffsetCommitRequestTopicPartition{p}}}
	check(c.t, kerr.ErrorForCode(must(request.RequestWith(c.t.Context(), c.client()))(c.t).Topics[0].Partitions[0].ErrorCode))
}

func (c *cluster) recreateTopic() {
	c.t.Helper()
	check(c.t, c.DeleteTopic(topic))
	check(c.t, c.CreateTopic(topic, 1, nil))
}

// channel is a channel with from=newest, whose nodes can stop and start.
type channel struct {
	*cluster
	name     string
	state    *connectortest.ChannelState
	settings spec
}

func newChannel(c *cluster) *channel {
	return &channel{cluster: c, name: group, state: new(connectortest.ChannelState), settings: spec{"from": "newest"}}
}

func (c *channel) tryStart() (source, error) {
	c.t.Helper()
	return receiveAs(c.t, c.open(nil, nil), c.name, c.state, c.settings)
}

func (c *channel) start() source {
	c.t.Helper()
	return must(c.tryStart())(c.t)
}

// expect checks that the source delivers exactly these records before a new one in each partition,
// and closes it. A record that an earlier call has added counts as "end".
func (c *channel) expect(s source, want ...string) {
	c.t.Helper()
	partitions := len(c.PartitionInfos(topic))
	testkit.Eventually(c.t, "the group has offsets within the log", func() bool {
		for _, p := range c.PartitionInfos(topic) {
			name, _ := c.settings["group"].(string)
			if name == "" {
				name = c.name
			}
			if offset := c.offset(name, p.Partition); offset < 0 || offset > p.HighWatermark {
				return false
			}
		}
		return true
	})
	end := "end-" + rand.Text()
	for p := range partitions {
		c.produce(int32(p), end)
	}
	var got []string
	for ended := 0; ended < partitions; {
		d := must(tryNext(c.t, s))(c.t)
		done(c.t, d)
		if string(d.Body) == end {
			ended++
		} else {
			name, _, _ := strings.Cut(string(d.Body), "-")
			got = append(got, name)
		}
	}
	check(c.t, s.Close())
	if slices.Sort(got); !slices.Equal(got, want) {
		c.t.Errorf("got the records %q, want %q", got, want)
	}
}

// In each case, the channel has stopped at offset 2, and the records a and b are waiting.
func TestLaterStarts(t *testing.T) {
	t.Parallel()
	testkit.NoRerun(t)
	expire := func(c *channel) { check(c.t, c.deleteGroup(group)) }
	upgrade := func(c *channel) { c.state = &connectortest.ChannelState{WasUpgraded: true} }
	recreateChannel := func(c *channel) { c.state = new(connectortest.ChannelState) }
	addPartition := func(c *channel) { c.grow(2); c.produce(1, "c") }
	recreateTopic := func(c *channel) { c.recreateTopic(); c.produce(0, "x", "y", "z") }
	changeCluster := func(c *channel) {
		c.cluster = newCluster(c.t, 1, kfake.ClusterID("other"))
		c.produce(0, "x", "y", "z")
	}
	rename := func(c *channel) { c.name = "renamed" }
	set := func(s spec) func(*channel) { return func(c *channel) { maps.Copy(c.settings, s) } }
	reset := func(name string, offset int64) func(*channel) { return func(c *channel) { c.setOffset(name, offset) } }
	renameBack := func(c *channel) { c.name = group }
	consume := func(want ...string) func(*channel) { // and leave the record c waiting
		return func(c *channel) { c.expect(c.start(), want...); c.produce(0, "c") }
	}
	moved, other, pin := consume("a", "b"), set(spec{"group": "other"}), set(spec{"group": group})
	outage := func(c *channel) { c.state.Unavailable.Store(true) }
	type steps = []func(*channel)

	for name, tc := range map[string]struct {
		steps      steps
		want, gap  string
		noTopicIDs bool
	}{
		"restart":                         {want: "a b"},
		"expired offsets":                 {steps: steps{expire}, want: "a b"},
		"expired offsets, from oldest":    {steps: steps{expire, set(spec{"from": "oldest"})}, want: "a b"},
		"expired offsets and records":     {steps: steps{expire, func(c *channel) { c.deleteBefore(3) }}, want: "b", gap: "deleted offsets 2 to 2"},
		"expired offsets, no topic IDs":   {steps: steps{expire}, want: "a b", gap: "cannot show whether", noTopicIDs: true},
		"added partition":                 {steps: steps{addPartition}, want: "a b c"},
		"added partition, expired":        {steps: steps{addPartition, expire}, want: "a b c"},
		"recreated topic":                 {steps: steps{recreateTopic}, want: "x y z", gap: "was recreated"},
		"recreated topic, late commit":    {steps: steps{recreateTopic, reset(group, 2)}, want: "x y z", gap: "was recreated"},
		"other cluster":                   {steps: steps{changeCluster}, want: "x y z", gap: "another Kafka cluster"},
		"other cluster, migrated offsets": {steps: steps{changeCluster, reset(group, 1)}, want: "y z", gap: "another Kafka cluster"},
		"reset to earlier records":        {steps: steps{reset(group, 0)}, want: "a b old"},
		"reset to later records":          {steps: steps{reset(group, 3)}, want: "b"},
		"reset beyond the end":            {steps: steps{reset(group, 50)}, want: "a b old", gap: "ends before the channel's offset 50"},
		"new group":                       {steps: steps{set(spec{"group": "other"})}},
		"renamed":                         {steps: steps{rename}, want: "a b"},
		"renamed, group retained":         {steps: steps{rename, set(spec{"group": group}), expire}, want: "a b"},
		"renamed to a group in use":       {steps: steps{rename, reset("renamed", 3)}, want: "b", gap: "already had later offsets"},
		"renamed back":                    {steps: steps{rename, moved, renameBack}, want: "c"},
		"renamed back, expired":           {steps: steps{rename, moved, renameBack, expire}, want: "c"},
		"renamed back, late commit":       {steps: steps{rename, moved, renameBack, reset(group, 3)}, want: "c"},
		"renamed back, reset":             {steps: steps{rename, moved, renameBack, reset(group, 1)}, want: "a b c end first"},
		"renamed, former group":           {steps: steps{rename, moved, pin}, want: "c"},
		"renamed, former group, expired":  {steps: steps{rename, moved, pin, expire}, want: "c"},
		"former group":                    {steps: steps{other, consume(), pin}, want: "a b c end"},
		"former group, expired":           {steps: steps{other, consume(), pin, expire}, want: "a b c end"},
		"recreated channel":               {steps: steps{recreateChannel}, want: "a b"},
		"recreated channel, expired":      {steps: steps{recreateChannel, expire}},
		"upgraded":                        {steps: steps{upgrade}, want: "a b"},
		"upgraded, added partition":       {steps: steps{upgrade, addPartition}, want: "a b c"},
		"upgraded, expired":               {steps: steps{upgrade, expire}, gap: "after an upgrade"},
		"unavailable ODB":                 {steps: steps{outage}, want: "a b"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var options []kfake.Opt
			if tc.noTopicIDs {
				options = append(options, kfake.MaxVersions(kversion.V2_7_0()))
			}
			c := newChannel(newCluster(t, 1, options...))
			c.produce(0, "old")
			s := c.start()
			c.produce(0, "first")
			done(t, next(t, s, "first"))
			check(t, s.Close())
			c.state.WantGap(t, "")
			c.produce(0, "a", "b")
			for _, step := range tc.steps {
				step(c)
			}
			want := strings.Fields(tc.want)
			if slices.Contains(want, "old") {
				want = slices.Insert(want, 2, "first")
			}
			c.expect(c.start(), want...)
			c.expect(c.start()) // nothing is repeated or reported again
			c.state.WantGap(t, tc.gap)
		})
	}
}

func TestAddedTopicIsAFirstStart(t *testing.T) {
	t.Parallel()
	c := newChannel(newCluster(t, 1, kfake.SeedTopics(1, "other")))
	c.settings["topics"] = []string{"other"}
	c.state.WasUpgraded = true
	check(t, c.start().Close())
	c.produce(0, "old")
	c.settings["topics"] = []string{"other", topic}
	c.expect(c.start())
	c.state.WantGap(t, "no offsets in topic other")
}

func TestMissingOffsetsWaitForTheODB(t *testing.T) {
	t.Parallel()
	c := newChannel(newCluster(t, 1))
	c.expect(c.start())
	check(t, c.deleteGroup(group))
	c.produce(0, "a")
	c.state.Unavailable.Store(true)
	_, err := c.tryStart()
	wantError(t, err, "the ODB is unavailable")
	c.state.Unavailable.Store(false)
	c.expect(c.start(), "a")
}

// awaitStored waits until the cursor has these offsets, given as JSON.
func (c *channel) awaitStored(offsets string) {
	c.t.Helper()
	testkit.Succeeds(c.t, func() error {
		stored, err := c.state.Get(c.t.Context(), "kafka_positions")
		if !strings.Contains(string(stored), `"offsets":`+offsets) {
			return errors.Join(err, fmt.Errorf("the cursor has %s, want the offsets %s", stored, offsets))
		}
		return nil
	})
}

func TestPositionIsStoredAfterAnOutageOfTheODB(t *testing.T) {
	t.Parallel()
	c := newChannel(newCluster(t, 1))
	c.produce(0, "a")
	c.setOffset(group, 0)
	c.state.Unavailable.Store(true)
	done(t, next(t, c.start(), "a"))
	c.state.Unavailable.Store(false)
	c.awaitStored(`{"0":1}`)
	c.state.WantGap(t, "")
}

// The other member stands for a node of an earlier release, which commits only at the broker.
func TestProgressOfOtherMembersIsStored(t *testing.T) {
	t.Parallel()
	c := newChannel(newCluster(t, 2))
	sources := []source{c.start(), must(receive(t, c.open(nil, nil), nil))(t)}
	testkit.Succeeds(t, func() error { return c.balanced(group, 2) })
	c.produce(0, "a")
	c.produce(1, "a")
	for _, s := range sources {
		done(t, next(t, s, "a"))
	}
	c.awaitStored(`{"0":1,"1":1}`)
}

func TestTopicRecreatedWhileConsuming(t *testing.T) {
	t.Parallel()
	c := newChannel(newCluster(t, 1))
	s := c.start()
	c.produce(0, "a")
	running := next(t, s, "a")
	c.recreateTopic()
	c.produce(0, "x", "y")
	done(t, running)
	if d, err := tryNext(t, s); err == nil {
		t.Fatalf("got the record %q, want the end of the source", d.Body)
	}
	check(t, s.Close())
	c.expect(c.start(), "x", "y")
	c.state.WantGap(t, "was recreated")
}
