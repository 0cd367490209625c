package embedded

import "strings"

// Effect is what a command does to its key.
type Effect int

// Reads, Writes and Grows are the effects that a command can have.
const (
	Reads  Effect = iota + 1 // changes nothing
	Writes                   // changes the key, but needs no significant additional memory
	Grows                    // stores its arguments in the key, so the memory limit applies
)

// commands maps each supported Redis command to its effect. All are single-key, non-blocking and
// deterministic.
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

// multiKeyCommands are the commands that accept several keys in Redis, but only one in this package.
var multiKeyCommands = map[string]bool{"DEL": true, "UNLINK": true, "EXISTS": true}

// EffectOf returns the effect of a command, given its uppercase name and the number of arguments
// after its key. For an unsupported command it returns an [Error] with the reason.
func EffectOf(name string, argCount int) (Effect, error) {
	effect, known := commands[name]
	switch {
	case !known:
		return 0, Error("ERR the command " + name + " is not supported: only non-blocking, single-key commands are allowed")
	case multiKeyCommands[name] && argCount > 0:
		return 0, Error("ERR " + name + " supports only one key")
	}
	return effect, nil
}
