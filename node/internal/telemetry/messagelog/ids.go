package messagelog

import (
	"strconv"
	"strings"
	"time"

	"signalbox.internal/odb"
)

// The id of a message on its node is the time of its arrival in microseconds, times perTick,
// plus a number that tells those of one microsecond apart. So ids are in the order of time.
const perTick = 1 << 11

func firstID(at time.Time) int64 { return at.UnixMicro() * perTick }

func timeOfID(id int64) time.Time { return time.UnixMicro(id / perTick).UTC() }

// idOf returns the id of a message in the whole cluster.
func idOf(id int64, tag string) string { return strconv.FormatInt(id, 36) + "-" + tag }

// parseID takes an id apart.
func parseID(text string) (id int64, tag string, err error) {
	number, tag, ok := strings.Cut(text, "-")
	id, err = strconv.ParseInt(number, 36, 64)
	if err != nil || !ok || id <= 0 || tag == "" {
		return 0, "", odb.Errorf(odb.NotFound, "find message", text, "not a valid message id; list messages with signalbox messages")
	}
	return id, tag, nil
}

// cursor is a place in the list of all nodes' messages, which goes back in time; of messages
// with one id those with the greater tag come first.
type cursor struct {
	id  int64
	tag string
}

func (c cursor) String() string { return idOf(c.id, c.tag) }
