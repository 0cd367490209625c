package messagelog

import (
	"strconv"
	"strings"
	"time"

	"signalbox.internal/odb"
)

// idsPerMicrosecond scales timestamps to IDs. A local ID is the arrival time in microseconds, times this
// factor, plus a sequence number. IDs therefore sort by time.
const idsPerMicrosecond = 1 << 11

// firstIDAt returns the lowest local ID that a message arriving at the given time can have.
func firstIDAt(arrival time.Time) int64 { return arrival.UnixMicro() * idsPerMicrosecond }

func timeOfID(id int64) time.Time { return time.UnixMicro(id / idsPerMicrosecond).UTC() }

// formatID returns the cluster-wide ID of a message, from its local ID and its node's [nodeTag].
func formatID(id int64, tag string) string { return strconv.FormatInt(id, 36) + "-" + tag }

// parseID splits a cluster-wide ID into the local ID and the node's tag.
func parseID(text string) (id int64, tag string, err error) {
	number, tag, ok := strings.Cut(text, "-")
	id, err = strconv.ParseInt(number, 36, 64)
	if err != nil || !ok || id <= 0 || tag == "" {
		return 0, "", odb.Errorf(odb.NotFound, "find message", text, "not a valid message id; list messages with signalbox messages")
	}
	return id, tag, nil
}

// cursor is a position in the cluster's message list, which is sorted by descending ID and then
// by descending tag.
type cursor struct {
	id  int64
	tag string
}

func (c cursor) String() string { return formatID(c.id, c.tag) }

// IsMessageID distinguishes a message ID from a correlation ID.
func (l *Log) IsMessageID(id string) bool {
	_, tag, err := parseID(id)
	return err == nil && (l.isNodeTag(tag) || isDeadLetterID(id))
}

// isNodeTag reports whether tag is the [nodeTag] of a cluster member. This distinguishes a message ID from a
// correlation ID that happens to have the same format.
func (l *Log) isNodeTag(tag string) bool {
	for _, v := range l.cfg.Nodes.Views() {
		if nodeTag(v.ID) == tag {
			return true
		}
	}
	return tag == l.tag
}
