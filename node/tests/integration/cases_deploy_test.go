package integration_test

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/tests/kittest"
)

// settings is the spec of a definition, or a part of it.
type settings = map[string]any

// withDefaults adds the settings that own lacks, at any depth.
func withDefaults(own, defaults settings) settings {
	result := maps.Clone(defaults)
	for key, value := range own {
		inner, isMap := value.(settings)
		if innerDefaults, ok := defaults[key].(settings); ok && isMap {
			value = withDefaults(inner, innerDefaults)
		}
		result[key] = value
	}
	return result
}

// model reads an integration of the case, and adapts it to the test.
func (c *caseSite) model(file string) (model.Model, error) {
	m, err := generate.Parse([]byte(c.read(c.folder.path(file))))
	if err != nil {
		return m, err
	}
	m.Name, m.Service = c.name, ""
	if c.kind != noDatabase {
		for _, target := range m.Targets {
			if target.SQL != nil {
				target.SQL.Driver = driverOf(c.kind)
			}
		}
		for _, step := range m.Steps {
			if step.Lookup != nil && step.Lookup.Table != nil {
				step.Lookup.Table.Driver = driverOf(c.kind)
			}
		}
	}
	if job := m.Source.Job; job != nil {
		defaults := settings{"retries": 0, "backoff": "1s", "start": "2099-01-01 00:00"}
		if job["cron"] == nil {
			defaults["interval"] = "1h"
		}
		m.Source.Job = withDefaults(job, defaults)
	}
	if m.Source.Channel != nil {
		m.Source.Channel = c.testChannel(m.Source.Channel)
	}
	return m, nil
}

func (c *caseSite) testChannel(channel settings) settings {
	defaults := settings{}
	if !senderWaits(channel) {
		defaults["attempts"], defaults["backoff"] = 1, "10ms"
	}
	switch channel["transport"] {
	case "file":
		defaults["file"] = settings{"settle": "0s", "every": "100ms"}
	case "tcp":
		if c.sender.address == "" {
			c.sender.address = testkit.Address(c.t)
		}
		channel = withDefaults(settings{"tcp": settings{"listen": c.sender.address}}, channel)
	}
	return withDefaults(channel, defaults)
}

// validate compares the problems of the integration, and reports whether it has runs to perform.
func (c *caseSite) validate() bool {
	if len(c.spec.Runs)+len(c.spec.Problems) == 0 && c.spec.Warnings == nil {
		c.t.Fatal("case.yaml requires runs, problems or warnings")
	}
	m, err := c.model(model.File)
	if err != nil {
		c.checkProblems("problems", []model.Problem{{Message: err.Error()}}, c.spec.Problems)
		return false
	}
	byWarning := map[bool][]model.Problem{}
	for _, p := range generate.Validate(m) {
		byWarning[p.Warning] = append(byWarning[p.Warning], p)
	}
	c.checkProblems("problems", byWarning[false], c.spec.Problems)
	if c.spec.Warnings != nil {
		c.checkProblems("warnings", byWarning[true], *c.spec.Warnings)
	}
	return !c.t.Failed() && len(c.spec.Runs) > 0
}

func (c *caseSite) checkProblems(what string, got []model.Problem, want []caseProblem) {
	c.t.Helper()
	if !matchInAnyOrder(got, want, func(g model.Problem, w caseProblem) bool {
		return g.At == w.At && g.Code == w.Code && strings.Contains(g.Message, w.Message)
	}) {
		c.t.Errorf("%s:\n got %+v\nwant %+v", what, got, want)
	}
}

func (c *caseSite) install(file string) {
	c.t.Helper()
	m, err := c.model(file)
	c.must(err)
	c.deployModel(m)
	c.sender.source, c.sender.channel = m.Source, generate.ChannelSpec(m)
	c.partners.queued = slices.ContainsFunc(m.Targets, func(t model.Target) bool { return *cmp.Or(t.Queue, new(false)) })
}

// connectAll starts the partners and databases that the case uses, and defines their connections on a node.
func (c *caseSite) connectAll(pool *casePool) {
	pool.lendNode(c.site)
	c.in, c.out = filepath.Join(c.Dir, "files", c.name, "inbox"), filepath.Join(c.Dir, "files", c.name, "out")
	c.partners = newCasePartners(c)
	specs := map[string]settings{}
	for name, connect := range map[string]func() settings{
		"inbox": func() settings { return settings{"type": "folder", "folder": settings{"root": c.name + "/inbox"}} },
		"out":   func() settings { return settings{"type": "folder", "folder": settings{"root": c.name + "/out"}} },
		"db":    func() (spec settings) { c.db, spec = c.newDatabase(pool, "db", c.spec.Setup); return spec },
		"source": func() (spec settings) {
			c.source, spec = c.newDatabase(pool, "source", c.spec.SourceSetup)
			return spec
		},
		"api":     func() settings { return c.partners.httpSpec("api") },
		"other":   func() settings { return c.partners.httpSpec("other") },
		"mail":    func() settings { return c.partners.startSMTP(c.t) },
		"lab":     func() settings { return c.partners.startLab(c.t) },
		"mailbox": func() settings { return c.openMailbox(pool) },
	} {
		if c.folder.uses(c.t, name) || name == "db" && len(c.spec.Setup) > 0 {
			specs[name] = withDefaults(c.spec.Connections[name], connect())
		}
	}
	if c.folder.uses(c.t, "db2") {
		specs["db2"] = specs["db"]
	}
	if c.folder.uses(c.t, "out2") {
		specs["out2"] = settings{"type": "folder", "folder": settings{"root": c.out}}
	}
	for name := range c.spec.Connections {
		if specs[name] == nil {
			c.t.Fatalf("connections: the integration does not use %s, or it belongs under definitions", name)
		}
	}
	var documents []string
	for name, spec := range specs {
		documents = append(documents, kittest.JSON(c.t, settings{"kind": "outgoing", "name": name, "spec": spec}))
	}
	for _, definition := range c.spec.Definitions {
		documents = append(documents, c.partners.expand(kittest.JSON(c.t, definition)))
	}
	if len(documents) > 0 {
		c.Apply(strings.Join(documents, "\n---\n"))
	}
}

// loopback returns the spec of a connection to a local server.
func loopback(kind string, port int, more settings) settings {
	return withDefaults(more, settings{"type": kind, "host": "127.0.0.1", "port": port, "allow": []string{"127.0.0.1"}})
}

func (c *caseSite) openMailbox(pool *casePool) settings {
	server := pool.imapServer(c.t)
	c.sender.mailbox = mailtest.Mailbox{Server: server, User: c.name}
	return loopback("imap", server.Port, settings{"tls": settings{"mode": "none"}, "username": c.name, "password": server.Password})
}

// errorf reports a difference in the current run.
func (c *caseSite) errorf(format string, args ...any) {
	c.t.Helper()
	c.t.Errorf("%s: %s", c.step, fmt.Sprintf(format, args...))
}
