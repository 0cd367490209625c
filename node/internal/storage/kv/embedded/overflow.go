package embedded

import (
	"bufio"
	"bytes"
	"math"
	"strconv"

	"github.com/alicebob/miniredis/v2/server"
)

const errOverflow = Error("ERR increment or decrement would overflow")

// overflows reports whether a command is an HINCRBY whose result is out of range. Redis rejects such a command,
// but miniredis would wrap around. The current value is read with c's connection state (c.Ctx), which avoids a
// deadlock when a script on c already holds the miniredis lock.
func (s *shard) overflows(c *server.Peer, name string, args []string) bool {
	if name != "HINCRBY" || len(args) != 3 {
		return false
	}
	var out bytes.Buffer
	reader := server.NewPeer(bufio.NewWriter(&out))
	reader.Ctx = c.Ctx
	s.redis.Server().Dispatch(reader, []string{"HGET", args[0], args[1]})
	reader.Flush()
	reply, _ := parseReply(out.Bytes())
	text, _ := reply.(string)
	value, errValue := strconv.Atoi(text)
	by, errBy := strconv.Atoi(args[2])
	if errValue != nil || errBy != nil {
		return false
	}
	return by > 0 && value > math.MaxInt-by || by < 0 && value < math.MinInt-by
}
