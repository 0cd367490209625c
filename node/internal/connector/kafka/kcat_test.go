package kafka_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
)

// kcat returns a command of librdkafka's client.
func (c *cluster) kcat(ctx context.Context, args ...string) *exec.Cmd {
	c.t.Helper()
	testkit.Needs(c.t, testkit.Chaos)
	return exec.CommandContext(ctx, testservers.Program(c.t, "kcat", "kcat"), append([]string{"-q", "-b", c.ListenAddrs()[0]}, args...)...)
}

func (c *cluster) runKcat(input string, args ...string) string {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), testkit.Patience)
	defer cancel()
	cmd := c.kcat(ctx, append(args, "-t", topic)...)
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	if err != nil {
		c.t.Fatalf("kcat %s: %v: %s", args, err, out)
	}
	return string(out)
}

func TestKcatExchangesRecords(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	value := strings.Repeat("Köln ", 100)
	for _, codec := range []string{"none", "gzip", "snappy", "lz4", "zstd"} {
		t.Run(codec, func(t *testing.T) {
			c := newCluster(t, 1)
			b := c.open(nil, spec{"compression": codec})
			b.Must("kafka.publish", record(`"key":"k","headers":{"content-type":"a/b"},"text":"`+value+`"`))
			b.Must("kafka.publish", record(`"key":"k","tombstone":true`))
			if got, want := c.runKcat("", "-C", "-e", "-Z", "-f", "%k|%h|%s;"), "k|content-type=a/b|"+value+";k||NULL;"; got != want {
				t.Errorf("kcat has read %q, want %q", got, want)
			}

			c = newCluster(t, 1)
			c.runKcat("k:"+value+"\nk:\n", "-P", "-K:", "-Z", "-X", "compression.codec="+codec, "-H", "origin=kcat")
			s := must(receive(t, c.open(nil, nil), nil))(t)
			first, second := next(t, s, value).Meta["kafka"].(spec), next(t, s, "").Meta["kafka"].(spec)
			if got := fmt.Sprintln(first["key"], first["headers"], first["tombstone"], second["tombstone"]); got != "k map[origin:kcat] false true\n" {
				t.Errorf("the channel has read %s", got)
			}
		})
	}
}

func TestKcatChoosesTheSamePartitions(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	const keys = 50
	c := newCluster(t, 7)
	b := c.open(nil, nil)
	var input strings.Builder
	for key := range keys {
		b.Must("kafka.publish", record(fmt.Sprintf(`"key":"k%d","text":"a"`, key)))
		fmt.Fprintf(&input, "k%d:a\n", key)
	}
	c.runKcat(input.String(), "-P", "-K:", "-X", "partitioner=murmur2_random")
	places := slices.Sorted(strings.FieldsSeq(c.runKcat("", "-C", "-e", "-f", "%k@%p ")))
	if len(places) != 2*keys || len(slices.Compact(slices.Clone(places))) != keys {
		t.Errorf("the keys are in these partitions: %s", places)
	}
}

// A channel shares a group with librdkafka's default settings, and then takes over.
func TestKcatSharesAGroup(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	t.Parallel()
	c := newCluster(t, 2)
	output := must(os.Create(filepath.Join(t.TempDir(), "kcat")))(t)
	defer output.Close()
	member := c.kcat(t.Context(), "-u", "-X", "auto.offset.reset=earliest", "-G", group, topic)
	member.Stdout = output
	check(t, member.Start())
	t.Cleanup(func() { _ = member.Wait() })
	awaitOutput := func(lines int) {
		testkit.Eventually(t, "kcat has read its records", func() bool { return strings.Count(string(must(os.ReadFile(output.Name()))(t)), "\n") == lines })
	}
	c.produce(0, "before")
	c.produce(1, "before")
	awaitOutput(2)

	b := c.open(nil, nil)
	_, err := tryNext(t, must(receive(t, b, nil))(t))
	wantError(t, err, "set kafka.balancer")
	s := must(receive(t, b, spec{"balancer": "range", "session_timeout": "30s"}))(t)
	testkit.Eventually(t, "the group has rebalanced", func() bool { g := c.GroupInfo(group); return len(g.Members) == 2 && g.State == "Stable" })
	c.produce(0, "shared")
	c.produce(1, "shared")
	d := next(t, s, "shared")
	done(t, d)
	awaitOutput(3)

	check(t, member.Process.Signal(os.Interrupt))
	testkit.Eventually(t, "kcat has left", func() bool { g := c.GroupInfo(group); return len(g.Members) == 1 && g.State == "Stable" })
	for partition := range int32(2) {
		value := strconv.Itoa(int(partition))
		c.produce(partition, value)
		done(t, next(t, s, value))
	}
}
