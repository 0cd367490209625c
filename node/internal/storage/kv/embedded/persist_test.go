package embedded_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/kv/embedded"
)

// readers maps a key's type to the command that reads its whole value.
var readers = map[any][]string{"string": {"GET"}, "list": {"LRANGE", "0", "-1"}, "hash": {"HGETALL"}, "set": {"SMEMBERS"}, "zset": {"ZRANGE", "0", "-1", "WITHSCORES"}}

// contents returns the value and TTL of every key.
func contents(d *embedded.Data) map[string]any {
	held := map[string]any{}
	for _, key := range d.Keys("", "", 1<<30) {
		read := readers[d.Do("TYPE", key)]
		value := d.Do(append([]string{read[0], key}, read[1:]...)...)
		if read[0] == "SMEMBERS" {
			slices.SortFunc(value.([]any), func(a, b any) int { return len(a.(string)) - len(b.(string)) })
		}
		held[key] = fmt.Sprint(value, d.Do("PTTL", key))
	}
	return held
}

// writeRandomly runs n random writes on a few keys while advancing the clock.
func writeRandomly(d *embedded.Data, at *clock, rng *rand.Rand, n int) {
	for range n {
		item, count := strconv.Itoa(rng.IntN(8)), strconv.Itoa(rng.IntN(30)+1)
		key := strconv.Itoa(rng.IntN(20))
		commands := [][]string{
			{"SET", "s" + key, item, "PX", count},
			{"INCR", "s" + key},
			{"APPEND", "s" + key, item},
			{"SET", "s" + key, item, "XX", "KEEPTTL"},
			{"RPUSH", "l" + key, item, item},
			{"LPOP", "l" + key},
			{"LREM", "l" + key, "1", item},
			{"LTRIM", "l" + key, "0", "5"},
			{"HSET", "h" + key, item, count},
			{"HINCRBY", "h" + key, item, count},
			{"HDEL", "h" + key, item},
			{"SADD", "m" + key, item},
			{"SREM", "m" + key, item},
			{"ZADD", "z" + key, count, item},
			{"ZINCRBY", "z" + key, "0.1", item},
			{"ZPOPMIN", "z" + key},
			{"PEXPIRE", "z" + key, count},
			{"PEXPIRE", "h" + key, count},
			{"PERSIST", "s" + key},
			{"DEL", "s" + key},
			{"GETSET", "s" + key, item},
			{"GETEX", "s" + key, "PX", count},
			{"GETDEL", "s" + key},
		}
		if rng.IntN(10) == 0 {
			d.Eval(`redis.call("RPUSH", KEYS[1], ARGV[1]) if redis.call("LLEN", KEYS[1]) > 3 then redis.call("DEL", KEYS[1]) redis.call("RPUSH", KEYS[1], redis.call("TIME")[1]) end`, "l"+key, item)
		}
		d.Do(commands[rng.IntN(len(commands))]...)
		at.add(time.Duration(rng.IntN(2000)) * time.Microsecond)
	}
}

// running calls d.Run in the background until stop is called.
func running(t *testing.T, d *embedded.Data) (stop func()) {
	t.Helper()
	ctx, end := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- d.Run(ctx) }()
	return func() {
		end()
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
}

func TestReopenRestoresData(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	path := filepath.Join(t.TempDir(), "redis.log")
	rng := rand.New(rand.NewPCG(1, 2))
	d, at := open(t, embedded.Config{File: path})
	for round := range 3 {
		stop := running(t, d)
		writeRandomly(d, at, rng, 1000)
		stop()
		want, position := contents(d), d.Position()
		if round%2 == 0 { // the process was killed in the middle of a write
			f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := f.WriteString("\x40\x00\x00\x00torn"); err != nil {
				t.Fatal(err)
			}
			f.Close()
		}
		d, _ = openAt(t, embedded.Config{File: path}, at)
		if got := contents(d); !reflect.DeepEqual(got, want) || len(want) < 20 || d.Position() != position {
			t.Fatalf("round %d: got %d keys at %v\n%v\nwant %d at %v\n%v", round, len(got), d.Position(), got, len(want), position, want)
		}
	}
}

// A write that is a second old survives a crash.
func TestKilled(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	testkit.Bubble(t, testKilled)
}

func testKilled(t *testing.T) {
	path := filepath.Join(t.TempDir(), "redis.log")
	d, at := open(t, embedded.Config{File: path})
	defer running(t, d)()
	for i := range 3 {
		expect(t, d, fmt.Sprint("SET k ", i), "OK")
		<-time.After(time.Second)
		expect(t, afterCrash(t, path, at), "GET k", strconv.Itoa(i))
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	expect(t, d, "GET k", "2", "SET k 3 NX", nil, "DEL none", int64(0))
	<-time.After(time.Second)
	if now, err := os.Stat(path); err != nil || now.Size() != info.Size() {
		t.Errorf("the file grew from %d to %d though nothing changed, %v", info.Size(), now.Size(), err)
	}
}

func TestFollow(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	testkit.Bubble(t, testFollow)
}

func testFollow(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	leader, at := open(t, embedded.Config{})
	leader.BecomePrimary(7)
	writeRandomly(leader, at, rng, 1000)
	copied, _ := openAt(t, embedded.Config{Memory: 1 << 20, File: filepath.Join(t.TempDir(), "redis.log")}, at)
	defer running(t, copied)()
	copied.Do("SET", "old", "1")
	here, there := net.Pipe()
	ctx, end := context.WithCancel(t.Context())
	ended, whole := make(chan error, 2), make(chan struct{})
	var once sync.Once
	go func() {
		ended <- leader.Replicate(ctx, embedded.Replica{Node: "n2", Memory: copied.Size().Limit, Conn: here})
		here.Close()
	}()
	go func() {
		ended <- copied.Follow(there, there, func(bool) { once.Do(func() { close(whole) }) })
		there.Close()
	}()
	<-whole
	writeRandomly(leader, at, rng, 1500)
	if n := leader.WaitForFollowers(t.Context()); n != 1 {
		t.Errorf("%d have all", n)
	}
	if most := leader.Size().Limit; most != 1<<20 {
		t.Errorf("there may be %d bytes, which is not what the copy may hold", most)
	}
	if got, want := contents(copied), contents(leader); !reflect.DeepEqual(got, want) || copied.Position() != leader.Position() {
		t.Errorf("got at %v\n%v\nwant at %v\n%v", copied.Position(), got, leader.Position(), want)
	}
	end()
	<-ended
	<-ended
}
