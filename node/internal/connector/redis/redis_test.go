package redis_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/redis"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const plain = `,"tls":{"mode":"none"}`

var password = regexp.MustCompile(`"password":"([^"]*)"`)

// put defines the connection, and moves its password to the vault.
func put(b *connectortest.Box, spec string) {
	b.T.Helper()
	if m := password.FindStringSubmatch(spec); m != nil {
		b.Vault["PW"], spec = m[1], strings.Replace(spec, m[0], `"password":{"ref":"env:PW"}`, 1)
	}
	b.Put(connectortest.Specs{"r": spec})
}

// open defines the connection r with further members of its spec.
func open(t *testing.T, port int, more string) *connectortest.Box {
	t.Helper()
	b := connectortest.New(t, redis.Connector{})
	put(b, fmt.Sprintf(`{"type":"redis","host":"127.0.0.1","port":%d,"allow":["127.0.0.0/8"]%s}`, port, more))
	return b
}

func command(name, args string) string {
	return fmt.Sprintf(`{"connection":"r","command":%q,"args":[%s]}`, name, args)
}

func want(t *testing.T, b *connectortest.Box, operation, args, reply string) {
	t.Helper()
	if got := b.Must(operation, args); got != reply {
		t.Errorf("%s = %.200s, want %s", args, got, reply)
	}
}

func TestValues(t *testing.T) {
	t.Parallel()
	s := testservers.Redis(t)
	b := open(t, s.Port, plain+`,"redis":{"database":3}`)
	for _, step := range [][3]string{
		{"set", `"text","Grüße\r\nFLUSHALL\r\n","EX",60`, `"OK"`},
		{"GET", `"text"`, `"Grüße\r\nFLUSHALL\r\n"`},
		{"MSET", `{"base64":"/w=="},{"base64":"AP8="},"empty",{"base64":""},"number",0.10000000000000000001`, `"OK"`},
		{"MGET", `{"base64":"/w=="},"none","empty","number"`, `[{"base64":"AP8="},null,"","0.10000000000000000001"]`},
		{"INCRBY", `"n",9007199254740991`, `9007199254740991`},
		{"INCRBY", `"n",2`, `"9007199254740993"`},
		{"XADD", `"s","1-1","a","b"`, `"1-1"`},
		{"XRANGE", `"s","-","+"`, `[["1-1",["a","b"]]]`},
		{"LRANGE", `"none",0,-1`, `[]`},
	} {
		want(t, b, "redis.command", command(step[0], step[1]), step[2])
	}
	want(t, b, "redis.command", `{"connection":"r","command":"GET","args":["number"],"binary":true}`, `{"base64":"MC4xMDAwMDAwMDAwMDAwMDAwMDAwMQ=="}`)
	want(t, open(t, s.Port, plain), "redis.command", command("DBSIZE", ""), "0")
	e := b.Refused("redis.command", command("LPOP", `"text"`), service.CodeOutgoing, "LPOP failed: WRONGTYPE")
	if connectortest.Detail(e, "prefix") != "WRONGTYPE" || b.HealthOf("r").State != outgoing.Up {
		t.Errorf("details = %v, health = %+v", e.Details, b.HealthOf("r"))
	}
}

func TestPipeline(t *testing.T) {
	t.Parallel()
	s := testservers.Redis(t)
	b := open(t, s.Port, plain+`,"redis":{"max_open":1}`)
	pipeline := func(atomic bool, commands string) string {
		return fmt.Sprintf(`{"connection":"r","atomic":%t,"commands":[%s]}`, atomic, commands)
	}
	for _, atomic := range []bool{false, true} {
		want(t, b, "redis.pipeline", pipeline(atomic, `["SET","n",1],["INCR","n"],["MGET","n"]`), `["OK",2,["2"]]`)
		want(t, b, "redis.pipeline", pipeline(atomic, ``), `[]`)
		e := b.Refused("redis.pipeline", pipeline(atomic, `["INCR","n"],["LPOP","n"],["INCR","n"]`), service.CodeOutgoing, "the other commands were executed")
		if connectortest.Detail(e, "index") != "1" {
			t.Errorf("details = %v", e.Details)
		}
		want(t, b, "redis.command", command("GET", `"n"`), `"4"`)
	}
	b.Refused("redis.pipeline", pipeline(true, `["INCR","n"],["GET"]`), service.CodeOutgoing, "no command was executed")
	b.Refused("redis.pipeline", pipeline(false, `["INCR","n"],["FLUSHALL"]`), service.CodeArguments, "not allowed")
	s.Say("ACL SETUSER default -multi")
	b.Refused("redis.pipeline", pipeline(true, `["INCR","n"]`), service.CodeOutgoing, "MULTI failed")
	want(t, b, "redis.command", command("GET", `"n"`), `"4"`)

	var callers sync.WaitGroup
	for range 4 {
		callers.Go(func() {
			if _, err := b.Do(t.Context(), "redis.pipeline", pipeline(false, strings.Repeat(`["INCR","n"],`, 9_999)+`["INCR","n"]`)); err != nil {
				t.Error(err)
			}
		})
	}
	callers.Wait()
	want(t, b, "redis.command", command("GET", `"n"`), `"40004"`)
}

// These calls fail before they connect.
func TestRejectedCalls(t *testing.T) {
	t.Parallel()
	port := testkit.Port(t)
	b, narrow := open(t, port, plain), open(t, port, plain+`,"redis":{"commands":["@read","config get","SCRIPT"]}`)
	for args, part := range map[string]string{
		command("FLUSHALL", ""): "add it to redis.commands", command("KEYS", `"*"`): "not allowed", command("EVAL", `"return 1",0`): "not allowed",
		command("select", "1"): "set redis.database", command("MULTI", ""): "use a pipeline", command("SUBSCRIBE", `"c"`): "pooled connection",
		command("ſet", `"a",1`): "not allowed", command("GET a", ""): "not a command name", command("", ""): "command is required",
		command("SET", `"a",null`): "must be a string", command("SET", `"a",true`): "must be a string", command("SET", `"a",{"b":1}`): "must be a string",
	} {
		b.Refused("redis.command", args, service.CodeArguments, part)
	}
	b.Refused("redis.pipeline", `{"connection":"r","commands":[[]]}`, service.CodeArguments, "command 1 is empty")
	b.Refused("redis.pipeline", `{"connection":"r","commands":[`+strings.Repeat(`["PING"],`, 10_000)+`["PING"]]}`, service.CodeArguments, "at most 10000")
	narrow.Refused("redis.command", command("SET", `"a",1`), service.CodeArguments, "not allowed")
	narrow.Refused("redis.command", command("CONFIG", `"SET","a",1`), service.CodeArguments, "not allowed")
	narrow.Refused("redis.command", command("SCRIPT", `"debug","yes"`), service.CodeArguments, "pooled connection")
	if e := narrow.Refused("redis.command", command("CONFIG", `"get","a"`), service.CodeOutgoing, "TCP failed"); connectortest.Detail(e, "sent") != "false" {
		t.Errorf("details = %v", e.Details)
	}
	problems := b.Apply(t.Context(), connectortest.Snapshot(t, connectortest.Specs{"r": `{"type":"redis","host":"127.0.0.1","redis":{"commands":["watch"]}}`}))
	if len(problems) != 1 || !strings.Contains(problems[0].Reason, "cannot allow WATCH") {
		t.Errorf("problems = %+v", problems)
	}
}

func TestReplyLimit(t *testing.T) {
	t.Parallel()
	b := open(t, testservers.Redis(t).Port, plain+`,"redis":{"max_reply":"1KiB","commands":["@read","@write","EVAL"]}`)
	b.Must("redis.command", command("SETRANGE", `"large",100000,"x"`))
	b.Refused("redis.command", command("GET", `"large"`), service.CodeTooLarge, "redis.max_reply (1KiB)")
	b.Refused("redis.command", command("EVAL", `"local t = {1} for i = 1, 40 do t = {t} end return t",0`), service.CodeTooLarge, "levels")
	for range 5 { // the limit applies to each call
		b.Must("redis.command", command("GETRANGE", `"large",0,900`))
	}
}

func TestConnectionSteps(t *testing.T) {
	t.Parallel()
	ca := testkit.Issue(t, nil, testkit.Wanted{CA: true, Subject: "CA"})
	leaf := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"127.0.0.1"}})
	pem := filepath.Join(t.TempDir(), "server.pem")
	if err := os.WriteFile(pem, []byte(leaf.Cert+leaf.PKCS), 0o600); err != nil {
		t.Fatal(err)
	}
	s := testservers.Redis(t, strings.Fields("--port 0 --tls-port PORT --tls-auth-clients no --requirepass default-s3cret --tls-cert-file "+pem+" --tls-key-file "+pem+
		" --user app on >app-s3cret ~app:* +@all --user mute on >mute-s3cret +get")...)
	trusted := `,"tls":{"ca":` + connectortest.Quote(ca.Cert) + `}`
	app := trusted + `,"username":"app","password":"app-s3cret"`
	for spec, step := range map[string]string{
		app: "", trusted + `,"password":"default-s3cret"`: "",
		`,"password":"default-s3cret"`:       "TLS failed",
		plain + `,"password":"wrong-s3cret"`: "check the port and tls.mode",
		trusted:                              "login failed: NOAUTH",
		trusted + `,"username":"app","password":"wrong-s3cret"`: "login failed: WRONGPASS",
		trusted + `,"username":"mute","password":"mute-s3cret"`: "permission failed",
		app + `,"redis":{"database":99}`:                        "select database 99",
	} {
		b := open(t, s.Port, spec)
		_, err := b.Ping(t.Context(), "r")
		if got := fmt.Sprint(err); step == "" && err != nil || !strings.Contains(got, step) || strings.Contains(got+b.Log.String(), "s3cret") {
			t.Errorf("%.60s…: error = %v, want %q without a password", strings.TrimPrefix(spec, trusted), err, step)
		}
	}
	b := open(t, s.Port, app)
	want(t, b, "redis.command", command("SET", `"app:a",1`), `"OK"`)
	b.Refused("redis.command", command("SET", `"other",1`), service.CodeOutgoing, "NOPERM")

	put(b, fmt.Sprintf(`{"type":"redis","host":"127.0.0.1","port":%d%s}`, s.Port, app))
	if _, err := b.Do(t.Context(), "redis.command", command("PING", "")); err == nil || !strings.Contains(err.Message, "allow") {
		t.Errorf("without allow, error = %v", err)
	}
}

func TestRestartAndDemotion(t *testing.T) {
	t.Parallel()
	s := testservers.Redis(t)
	b := open(t, s.Port, plain)
	b.Must("redis.command", command("SET", `"a",1`))
	s.Kill()
	b.Refused("redis.command", command("GET", `"a"`), service.CodeOutgoing, "")
	b.Becomes("r", outgoing.Down)
	s.Start()
	want(t, b, "redis.command", command("GET", `"a"`), "null")
	s.Say(fmt.Sprint("REPLICAOF 127.0.0.1 ", testkit.Port(t)))
	b.Refused("redis.command", command("SET", `"a",1`), service.CodeOutgoing, "READONLY")
	b.Becomes("r", outgoing.Down)
}

func TestCanceledCallLeavesNoReply(t *testing.T) {
	t.Parallel()
	s := testservers.Redis(t)
	b := open(t, s.Port, plain+`,"timeout":"1h","redis":{"max_open":1,"commands":["BLPOP","ECHO"]}`)
	ctx, cancel := context.WithCancel(t.Context())
	var caller sync.WaitGroup
	caller.Go(func() {
		if _, err := b.Do(ctx, "redis.command", command("BLPOP", `"list",0`)); err == nil || err.Code != service.CodeCanceled {
			t.Errorf("error = %v, want a cancellation", err)
		}
	})
	testkit.Eventually(t, "the command blocks", func() bool { return strings.Contains(s.Say("INFO clients"), "blocked_clients:1") })
	if _, err := b.Ping(t.Context(), "r"); err != nil {
		t.Errorf("ping while the pool is busy: %v", err)
	}
	cancel()
	caller.Wait()
	want(t, b, "redis.command", command("ECHO", `"next"`), `"next"`)
}
