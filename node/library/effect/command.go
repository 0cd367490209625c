package effect

import (
	"encoding/json"
	"slices"
	"strings"
)

// RedisReads are the Redis commands that only read, separated by white space.
const RedisReads = `BITCOUNT BITFIELD_RO BITPOS DBSIZE ECHO EXISTS EXPIRETIME GEODIST GEOHASH GEOPOS GEOSEARCH GET GETBIT GETRANGE
	HEXISTS HGET HGETALL HKEYS HLEN HMGET HPTTL HRANDFIELD HSCAN HSTRLEN HTTL HVALS LINDEX LLEN LPOS LRANGE MGET PEXPIRETIME PFCOUNT
	PING PTTL SCAN SCARD SDIFF SINTER SINTERCARD SISMEMBER SMEMBERS SMISMEMBER SORT_RO SRANDMEMBER SSCAN STRLEN SUNION TIME TTL TYPE
	XINFO XLEN XPENDING XRANGE XREVRANGE ZCARD ZCOUNT ZDIFF ZINTER ZINTERCARD ZLEXCOUNT ZMSCORE ZRANDMEMBER ZRANGE ZRANGEBYLEX
	ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANGEBYLEX ZREVRANGEBYSCORE ZREVRANK ZSCAN ZSCORE ZUNION`

var redisReads = strings.Fields(RedisReads)

func commandsRead(args []byte) bool {
	var in struct {
		Command  any
		Commands [][]any
	}
	if json.Unmarshal(args, &in) != nil {
		return false
	}
	if in.Commands == nil || in.Command != nil {
		in.Commands = append(in.Commands, []any{in.Command})
	}
	return !slices.ContainsFunc(in.Commands, commandWrites)
}

func commandWrites(command []any) bool {
	if len(command) == 0 {
		return true
	}
	name, _ := command[0].(string)
	return !slices.Contains(redisReads, strings.ToUpper(name))
}
