package embedded

import (
	"strconv"

	"github.com/alicebob/miniredis/v2"
)

// atOnce is how many arguments a command has that makes a part of a large value.
const atOnce = 1000

// describe returns the commands that make the value of a key; without its time to live.
func describe(db *miniredis.RedisDB, key string) [][]string {
	var name string
	var items []string
	switch db.Type(key) {
	case "string":
		value, _ := db.Get(key) //nolint:errcheck // its type was just seen
		return [][]string{{"SET", key, value}}
	case "list":
		name = "RPUSH"
		items, _ = db.List(key) //nolint:errcheck // as above
	case "set":
		name = "SADD"
		items, _ = db.Members(key) //nolint:errcheck // as above
	case "hash":
		name = "HSET"
		fields, _ := db.HKeys(key) //nolint:errcheck // as above
		for _, f := range fields {
			items = append(items, f, db.HGet(key, f))
		}
	case "zset":
		name = "ZADD"
		members, _ := db.SortedSet(key) //nolint:errcheck // as above
		for member, score := range members {
			items = append(items, strconv.FormatFloat(score, 'g', -1, 64), member)
		}
	}
	var commands [][]string
	for len(items) > 0 {
		n := min(atOnce, len(items))
		commands = append(commands, append([]string{name, key}, items[:n]...))
		items = items[n:]
	}
	return commands
}

// whole returns the commands that make a key as it is.
func whole(db *miniredis.RedisDB, e *entry) [][]string {
	commands := describe(db, e.key)
	if e.due != 0 {
		commands = append(commands, []string{"PEXPIREAT", e.key, strconv.FormatInt(e.due, 10)})
	}
	return commands
}

// Whole returns the commands that make a key as it is now; none if it is not there.
func (d *Data) Whole(key string) [][]string {
	s := d.in(d.set(), key)
	s.mu.Lock()
	defer s.mu.Unlock()
	e := s.find(key, d.now())
	if e == nil {
		return nil
	}
	return whole(s.db, e)
}
