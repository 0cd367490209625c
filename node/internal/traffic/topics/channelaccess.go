package topics

import (
	"regexp"
	"strings"

	"signalbox.internal/node/internal/platform/safename"
)

// channelAccess holds a client's patterns as they apply to the topics of channels. A channel subscribes to
// /stock/new as stock-new, which many other spellings also become, so the permission must cover that name.
type channelAccess struct{ allow, deny patterns }

func newChannelAccess(publish, denyPublish []string) (a channelAccess) {
	for _, pattern := range publish {
		for _, re := range compilePatterns([]string{channelPattern(pattern)}) {
			if strings.Contains(pattern, "/") { // a dash may stand for a slash, which * must not match
				re = regexp.MustCompile(strings.ReplaceAll(re.String(), withinSegment, `[^.-]*`))
			}
			a.allow = append(a.allow, re)
		}
	}
	for _, pattern := range denyPublish {
		converted := safename.From(pattern)
		if strings.Contains(pattern, "*") {
			converted = channelPattern(pattern)
		}
		a.deny = append(a.deny, compilePatterns([]string{converted})...)
	}
	return a
}

// channelPattern converts a pattern like a topic name, but retains its wildcards.
func channelPattern(pattern string) string {
	const placeholder = "Q" // valid in a name, and absent from lowercase text
	return strings.ReplaceAll(safename.Replace(strings.ReplaceAll(strings.ToLower(pattern), "*", placeholder)), placeholder, "*")
}

// permits reports whether messages for topic may reach channels.
func (a channelAccess) permits(topic string) bool {
	name := safename.Replace(topic)
	return a.allow.match(name) && !a.deny.match(name) && !a.deny.match(safename.From(topic))
}

// ReachesChannels reports whether the publish patterns of a pubsub definition cover the name under which
// channels subscribe to topic.
func ReachesChannels(publish []string, topic string) bool {
	return newChannelAccess(publish, nil).permits(topic)
}
