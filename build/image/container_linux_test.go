package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"signalbox.internal/build/testkit"
)

// awaitPing waits until the traffic port responds to a client outside the container. It is cheaper
// than repeating the health check.
func (c *container) awaitPing() {
	c.t.Helper()
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: testkit.Patience}
	testkit.Succeeds(c.t, func() error {
		res, err := client.Get("http://" + c.address + ":11223/signalbox/ping") //nolint:noctx // the client has a timeout
		if err != nil {
			return err
		}
		defer res.Body.Close()
		body, _ := io.ReadAll(res.Body)
		if res.StatusCode != http.StatusOK {
			return fmt.Errorf("%s: %s", res.Status, body)
		}
		return nil
	})
}

// The image runs a node as an unprivileged user, reports its health and retains its data.
func TestImage(t *testing.T) {
	if !isolated(t) {
		return
	}
	r := newRuntime(t)
	c := r.create("esb", "SIGNALBOX_SETUP=init")
	c.start()
	c.awaitPing()
	c.await(r.healthcheck()...)
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", c.cmd.Process.Pid))
	must(t, err)
	if !strings.Contains(string(status), "Uid:\t65532\t65532") {
		t.Errorf("the node does not run as user 65532:\n%s", status)
	}
	c.await("signalbox", "kv", "set", "order", "4711")
	must(t, c.stop())

	c.start()
	c.awaitPing()
	if got := c.await("signalbox", "kv", "get", "order"); !strings.Contains(got, "4711") {
		t.Errorf("the next container reads %q, want 4711", got)
	}
	c.await("signalbox", "nodes", "drain", "esb")
	if _, err := c.exec(r.healthcheck()...); err == nil || !strings.Contains(err.Error(), "is not ready") {
		t.Errorf("health check of a drained node: got %v, want a failure", err)
	}
}

// composeEnvironments returns the environment of each service in the guide's Compose file.
func composeEnvironments(t *testing.T) map[string][]string {
	t.Helper()
	guide, err := os.ReadFile("../../docs/tasks/containers.md")
	must(t, err)
	var file struct {
		Services map[string]struct{ Environment map[string]string }
	}
	must(t, yaml.Unmarshal(regexp.MustCompile("(?s)```yaml\n(.*?)```").FindSubmatch(guide)[1], &file))
	all := map[string][]string{}
	for name, service := range file.Services {
		for key, value := range service.Environment {
			all[name] = append(all[name], key+"="+value)
		}
	}
	return all
}

// The guide's cluster forms, and recovers when every node restarts at a new address, although the
// names resolve to the old addresses at first.
func TestAllAddressesChange(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	if !isolated(t) {
		return
	}
	r, services := newRuntime(t), composeEnvironments(t)
	var token struct{ Token string }
	var nodes []*container
	for _, name := range []string{"node-1", "node-2", "node-3"} {
		c := r.create(name, "SIGNALBOX_ANNOUNCE=false")
		for _, pair := range services[name] {
			c.env = append(c.env, strings.Replace(pair, "${JOIN_TOKEN:-}", token.Token, 1))
		}
		nodes = append(nodes, c)
		c.start()
		r.publish(nodes...)
		c.awaitPing()
		if token.Token == "" {
			must(t, json.Unmarshal([]byte(c.await("signalbox", "token", "create", "--uses", "2", "-o", "json")), &token))
		}
	}
	awaitCluster(t, nodes)
	nodes[0].await("signalbox", "kv", "set", "order", "4711")
	for _, c := range nodes {
		must(t, c.stop())
	}
	for _, c := range nodes {
		c.start()
	}
	nodes[0].awaitPing() // with its last good configuration
	r.publish(nodes...)
	awaitCluster(t, nodes)
	nodes[1].await("signalbox", "nodes", "drain", "node-3") // writes to the ODB
	if got := nodes[2].await("signalbox", "kv", "get", "order"); !strings.Contains(got, "4711") {
		t.Errorf("the cluster reads %q, want 4711", got)
	}
}

// awaitCluster waits until gossip connects the nodes at their current addresses, and all of them vote.
func awaitCluster(t *testing.T, nodes []*container) {
	t.Helper()
	for _, c := range nodes {
		c.awaitPing()
	}
	testkit.Succeeds(t, func() error {
		members, err := nodes[0].exec("signalbox", "nodes", "-o", "json")
		for _, c := range nodes {
			if err == nil && !strings.Contains(members, `"`+c.address+`:7946"`) {
				err = fmt.Errorf("gossip does not reach %s at %s: %s", c.name, c.address, members)
			}
		}
		return err
	})
	testkit.Succeeds(t, func() error {
		status, err := nodes[0].exec("signalbox", "status", "-o", "json")
		if err == nil && !strings.Contains(status, `"spare": 1`) {
			err = fmt.Errorf("the ODB does not have three voters: %s", status)
		}
		return err
	})
}
