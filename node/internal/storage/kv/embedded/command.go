package embedded

import "strings"

// Effect is what a command does to its key.
type Effect int

// Effects.
const (
	Reads  Effect = iota + 1
	Writes        // without taking more memory to speak of
	Grows         // it writes what its arguments hold
)

// commands are those of Redis that work on one key, end at once, and do the same each time
// that they are done to the same data.
var commands = func() map[string]Effect {
	all := map[string]Effect{}
	for effect, names := range map[Effect]string{
		Reads: `EXISTS EXPIRETIME PEXPIRETIME PTTL TTL TYPE GET GETRANGE STRLEN
			HEXISTS HGET HGETALL HKEYS HLEN HMGET HSTRLEN HVALS
			LINDEX LLEN LPOS LRANGE SCARD SISMEMBER SMEMBERS SMISMEMBER
			ZCARD ZCOUNT ZLEXCOUNT ZMSCORE ZRANGE ZRANGEBYLEX ZRANGEBYSCORE ZRANK ZREVRANGE
			ZREVRANGEBYLEX ZREVRANGEBYSCORE ZREVRANK ZSCORE`,
		Writes: `DEL UNLINK EXPIRE EXPIREAT PEXPIRE PEXPIREAT PERSIST GETDEL GETEX
			HDEL LPOP RPOP LREM LTRIM SREM
			ZPOPMAX ZPOPMIN ZREM ZREMRANGEBYLEX ZREMRANGEBYRANK ZREMRANGEBYSCORE`,
		Grows: `APPEND DECR DECRBY INCR INCRBY INCRBYFLOAT GETSET PSETEX SET SETEX SETNX
			HINCRBY HINCRBYFLOAT HMSET HSET HSETNX
			LINSERT LPUSH LPUSHX LSET RPUSH RPUSHX SADD ZADD ZINCRBY`,
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = effect
		}
	}
	return all
}()

// manyKeys are commands whose further arguments would be keys, too.
var manyKeys = map[string]bool{"DEL": true, "UNLINK": true, "EXISTS": true}

// EffectOf tells what a command does, by its name in capitals and how many arguments it has
// after its key. A refusal says why it is not one of those that can be used.
func EffectOf(name string, args int) (Effect, error) {
	effect, known := commands[name]
	switch {
	case !known:
		return 0, Error("ERR the command " + name + " is not supported: only non-blocking, single-key commands are allowed")
	case manyKeys[name] && args > 0:
		return 0, Error("ERR " + name + " supports only one key")
	}
	return effect, nil
}
