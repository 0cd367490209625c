package odb

import (
	"regexp"
	"strconv"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var notRedisCommand = message.Template{Code: "redis_command", Text: "must be @read, @write or a command such as GET or CONFIG GET"}

// RedisConnection holds the settings of an outgoing connection of type redis.
type RedisConnection struct {
	Database int      `json:"database" title:"Database" help:"Number of the logical database." min:"0" max:"65535" class:"site"`
	Commands []string `json:"commands" title:"Allowed commands" help:"Commands that services may run, such as GET or CONFIG GET. @read stands for the commands that read data, and @write for those that change it. If empty, both groups are allowed; they exclude scripts, KEYS, FLUSHDB and administration." example:"@read" class:"portable"`
	MaxReply Size     `json:"max_reply" title:"Max reply size" help:"A call fails if its replies are larger in total." default:"10MiB" advanced:"true" class:"portable"`
	MaxOpen  int      `json:"max_open" title:"Max connections" help:"Maximum number of open connections per node." default:"10" min:"1" max:"1000" advanced:"true" class:"portable"`
}

var redisCommand = regexp.MustCompile(`^(@read|@write|[A-Za-z][\w.-]*( [A-Za-z][\w-]*)?)$`)

func (s *OutgoingSpec) validateRedis(f *Faults) {
	s.validateServer(f, false)
	for i, name := range s.Redis.Commands {
		if !redisCommand.MatchString(name) {
			f.Report("/redis/commands/"+strconv.Itoa(i), notRedisCommand.New().Extended(", got %q", name))
		}
	}
	if s.Redis.MaxReply < 1<<10 {
		f.Report("/redis/max_reply", invalid.AtLeast.New("min", "1KiB"))
	}
}
