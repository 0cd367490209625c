package consequence

import (
	"slices"
	"strings"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var sourceShared = message.Template{
	Code: "change_source_shared",
	Text: "The channel {name} then reads the same source as {names}. Each message there reaches only one of these channels.",
}

// reviewStart is for a channel that is created or enabled.
func (r *review) reviewStart(e edit) {
	if !e.after.isActive() || r.hasPredecessor(e) {
		return
	}
	r.stateIf(exposureOf(e.after) == everyone, e, channelPublic)
	r.reviewDeletion(edit{kind: e.kind, name: e.name, after: e.after}) // a disabled channel has deleted nothing
	r.reviewCompetitors(e)
}

// hasPredecessor reports whether a channel that stops is compared with this one; see [review.withSuccessor].
func (r *review) hasPredecessor(e edit) bool {
	if r.stopped == nil {
		r.stopped = map[string]bool{}
		for _, other := range r.edits {
			if other.kind == kindChannel && other.stops() {
				r.stopped[addressOf(other.before)] = true
			}
		}
	}
	return r.stopped[addressOf(e.after)]
}

// reviewCompetitors names the channels that so far have a channel's source to themselves.
func (r *review) reviewCompetitors(e edit) {
	_, s := specs[*odb.ChannelSpec](e)
	if s.Connection == "" {
		return
	}
	var names []string
	for _, d := range r.before.Referrers(kindOutgoing, s.Connection) {
		had, has := r.stored(d.Kind, d.Name), r.resulting(d.Kind, d.Name)
		other, isChannel := has.spec.(*odb.ChannelSpec)
		if !isChannel || !had.isActive() || !has.isActive() || has.Name == e.name {
			continue
		}
		if other.Connection == s.Connection && competes(s, other) {
			names = append(names, has.Name)
		}
	}
	slices.Sort(names)
	r.stateEach(slices.Compact(names), e, sourceShared)
}

// competes reports whether one of two channels of a connection removes messages that the other one reads.
func competes(a, b *odb.ChannelSpec) bool {
	if a.Transport != b.Transport || runOnDifferentNodes(a, b) {
		return false
	}
	overlaps := sharesNames(sourceNames(a), sourceNames(b))
	switch a.Transport {
	case "file":
		overlaps = overlaps || a.File.Pattern == "*" || b.File.Pattern == "*"
		return overlaps && (a.File.After != "keep" || b.File.After != "keep")
	case "imap":
		removes := func(s *odb.ChannelSpec) bool { return s.IMAP.After == "move" || s.IMAP.After == "delete" }
		sameFlag := a.IMAP.After == "flag" && b.IMAP.After == "flag" && a.IMAP.Flag == b.IMAP.Flag
		return overlaps && (removes(a) || removes(b) || sameFlag)
	case "amqp":
		return overlaps && a.AMQP.QueueType != "stream"
	case "kafka":
		return overlaps && a.Kafka.Group != "" && a.Kafka.Group == b.Kafka.Group
	case "sql":
		return overlaps && a.SQL.Mode == "claim" && b.SQL.Mode == "claim" && a.SQL.Where == b.SQL.Where
	}
	return false
}

func runOnDifferentNodes(a, b *odb.ChannelSpec) bool {
	isPinned := func(s *odb.ChannelSpec) bool { return s.Nodes != "all" && s.Nodes != "one" }
	return isPinned(a) && isPinned(b) && a.Nodes != b.Nodes
}

// patternsOf splits a file pattern at the commas outside braces.
func patternsOf(pattern string) (all []string) {
	depth := 0
	isSeparator := func(c rune) bool {
		switch c {
		case '{':
			depth++
		case '}':
			depth--
		}
		return c == ',' && depth == 0
	}
	start := 0
	for i, c := range pattern + "," {
		if isSeparator(c) {
			all, start = append(all, strings.TrimSpace(pattern[start:i])), i+1
		}
	}
	return all
}
