package redis

import (
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/library/effect"
)

// The groups @write and @read, which is [effect.RedisReads], contain no command that blocks, runs a script,
// affects all keys or administers the server.
const writeCommands = `APPEND BITFIELD BITOP DECR DECRBY DEL EXPIRE EXPIREAT GEOADD GEOSEARCHSTORE GETDEL GETEX GETSET HDEL HEXPIRE
	HINCRBY HINCRBYFLOAT HMSET HPERSIST HPEXPIRE HSET HSETNX INCR INCRBY INCRBYFLOAT LINSERT LMOVE LMPOP LPOP LPUSH LPUSHX LREM LSET
	LTRIM MSET MSETNX PERSIST PEXPIRE PEXPIREAT PFADD PFMERGE PSETEX PUBLISH RENAME RENAMENX RPOP RPOPLPUSH RPUSH RPUSHX SADD
	SDIFFSTORE SET SETBIT SETEX SETNX SETRANGE SINTERSTORE SMOVE SPOP SPUBLISH SREM SUNIONSTORE TOUCH UNLINK XACK XADD XAUTOCLAIM
	XCLAIM XDEL XGROUP XTRIM ZADD ZDIFFSTORE ZINCRBY ZINTERSTORE ZMPOP ZPOPMAX ZPOPMIN ZRANGESTORE ZREM ZREMRANGEBYLEX
	ZREMRANGEBYRANK ZREMRANGEBYSCORE ZUNIONSTORE`

// stateful returns why a command cannot run on a pooled connection; empty if it can.
func stateful(name, subcommand string) string {
	const changes = "it changes the state of a pooled connection"
	switch name {
	case "MULTI", "EXEC", "DISCARD", "WATCH", "UNWATCH":
		return changes + "; use a pipeline with atomic, or a script"
	case "SELECT":
		return changes + "; set redis.database"
	case "AUTH", "HELLO", "RESET", "QUIT", "CLIENT", "MONITOR", "SYNC", "PSYNC", "REPLCONF", "READONLY", "READWRITE", "ASKING",
		"SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "UNSUBSCRIBE", "PUNSUBSCRIBE", "SUNSUBSCRIBE":
		return changes
	}
	if name == "SCRIPT" && subcommand == "DEBUG" {
		return changes
	}
	return ""
}

// allowlist has the commands that services may run, in upper case, as NAME or NAME SUBCOMMAND.
// The value is whether the command only reads.
type allowlist map[string]bool

func allowlistOf(entries []string) (allowlist, error) {
	if len(entries) == 0 {
		entries = []string{"@read", "@write"}
	}
	reads, allowed := strings.Fields(effect.RedisReads), allowlist{}
	for _, entry := range entries {
		names := []string{strings.ToUpper(entry)}
		switch entry {
		case "@read":
			names = reads
		case "@write":
			names = strings.Fields(writeCommands)
		}
		for _, name := range names {
			command, subcommand, _ := strings.Cut(name, " ")
			if why := stateful(command, subcommand); why != "" {
				return nil, fmt.Errorf("redis.commands cannot allow %s, because %s", name, why)
			}
			allowed[name] = slices.Contains(reads, name)
		}
	}
	return allowed, nil
}

// check reports whether a command only reads, or why it is not allowed.
func (a allowlist) check(c command) (reads bool, err error) {
	name, subcommand := c.name(), ""
	if len(c) > 1 {
		subcommand = keyword(c[1])
	}
	if why := stateful(name, subcommand); why != "" {
		return false, fmt.Errorf("%s is not supported, because %s", name, why)
	}
	if strings.Contains(name, " ") {
		return false, fmt.Errorf("%q is not a command name; pass each further word as an argument", name)
	}
	reads, ok := a[name]
	if _, sub := a[name+" "+subcommand]; !ok && !sub {
		return false, fmt.Errorf("the command %q is not allowed; add it to redis.commands of the connection", name)
	}
	return reads, nil
}

// keyword converts only ASCII letters to upper case, as the server does. It shortens what is too
// long to be a keyword.
func keyword(word []byte) string {
	word = slices.Clone(word[:min(len(word), 100)])
	for i, c := range word {
		if c >= 'a' && c <= 'z' {
			word[i] = c - 'a' + 'A'
		}
	}
	return string(word)
}
