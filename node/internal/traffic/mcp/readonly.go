package mcp

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"signalbox.internal/node/service"
)

// stateReads are the operations that read the shared state.
var stateReads = strings.Fields("kv.get kv.field kv.fields kv.keys kv.length kv.range kv.ttl")

// reads are the other operations of read-only calls. Any operation that is not listed is rejected.
var reads = strings.Fields(`
	invoke parallel respond log remaining track
	blob.append blob.begin blob.finish blob.from blob.gunzip blob.gzip blob.hash blob.multipart blob.release blob.slice blob.text
	eml.parse xlsx.format xlsx.rows xlsx.sheets zip.create zip.extract zip.list zip.read
	pgp.decrypt pgp.encrypt pgp.sign pgp.verify secret.get secret.hmac secret.verify
	dictionary.translate variable.get workflow.read
	cache.begin cache.get cache.made cache.set
	outgoing.describe outgoing.ping file.list file.read file.stat imap.fetch ldap.authenticate ldap.dirSync ldap.search modbus.read opcua.read`)

// sqlReads are safe because the SQL connector restricts the statements of read-only calls itself.
var sqlReads = strings.Fields("sql.query sql.one sql.run sql.exec sql.open sql.fetch sql.close sql.dialect sql.begin sql.commit sql.rollback")

var redisReads = strings.Fields(`DBSIZE EXISTS GET GETRANGE HEXISTS HGET HGETALL HKEYS HLEN HMGET HSCAN HVALS KEYS LINDEX LLEN LRANGE MGET PING PTTL
	SCAN SCARD SISMEMBER SMEMBERS SMISMEMBER SSCAN STRLEN TTL TYPE XLEN XRANGE XREVRANGE ZCARD ZCOUNT ZRANGE ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANK ZSCAN ZSCORE`)

// ReadOnlyOperations selects the host operations of read-only tools; see [service.Host.WithReadOnly].
func ReadOnlyOperations(all map[string]service.Operation) map[string]service.Operation {
	checks := map[string]func(json.RawMessage) error{"http.request": checkHTTP, "redis.command": checkRedis, "redis.pipeline": checkRedis}
	permitted := map[string]service.Operation{}
	for name, op := range all {
		if check := checks[name]; check != nil {
			permitted[name] = func(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
				if err := check(args); err != nil {
					return nil, err
				}
				return op(ctx, c, args)
			}
		} else if slices.Contains(reads, name) || slices.Contains(stateReads, name) || slices.Contains(sqlReads, name) {
			permitted[name] = op
		}
	}
	return permitted
}

func checkHTTP(args json.RawMessage) error {
	var request struct {
		Method                              string
		JSON, Text, Base64, Blob, Multipart json.RawMessage
	}
	if json.Unmarshal(args, &request) == nil {
		hasBody := request.JSON != nil || request.Text != nil || request.Base64 != nil || request.Blob != nil || request.Multipart != nil
		if request.Method == "" && !hasBody || slices.Contains([]string{http.MethodGet, http.MethodHead, http.MethodOptions}, request.Method) {
			return nil
		}
	}
	return service.ReadOnlyError("an HTTP request other than GET, HEAD or OPTIONS")
}

func checkRedis(args json.RawMessage) error {
	var request struct {
		Command  any
		Commands [][]any
	}
	err := json.Unmarshal(args, &request)
	if request.Command != nil {
		request.Commands = append(request.Commands, []any{request.Command})
	}
	mayWrite := func(command []any) bool {
		if len(command) == 0 {
			return true
		}
		name, _ := command[0].(string)
		return !slices.Contains(redisReads, strings.ToUpper(name))
	}
	if err != nil || slices.ContainsFunc(request.Commands, mayWrite) {
		return service.ReadOnlyError("a Redis command that is not a known read")
	}
	return nil
}

type stateWatchKey struct{}

// WatchState wraps the operations on the shared state, so that a tool call knows whether it has changed that.
// [service.Call.WatchEffects] covers only other systems.
func WatchState(operations map[string]service.Operation) map[string]service.Operation {
	watched := make(map[string]service.Operation, len(operations))
	for name, op := range operations {
		watched[name] = op
		if !strings.HasPrefix(name, "kv.") || slices.Contains(stateReads, name) {
			continue
		}
		watched[name] = func(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
			if changed, ok := ctx.Value(stateWatchKey{}).(*atomic.Bool); ok {
				changed.Store(true)
			}
			return op(ctx, c, args)
		}
	}
	return watched
}
