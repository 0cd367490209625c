package integration_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

// casePool starts nodes and servers on first use, and lends them to the cases.
type casePool struct {
	owner *testing.T
	names atomic.Int64

	nodesMu sync.Mutex
	idle    []*site

	serversMu sync.Mutex
	servers   map[string]*testservers.Server // by kind and arguments
	imap      *testservers.IMAPServer
}

func newCasePool(owner *testing.T) *casePool {
	return &casePool{owner: owner, servers: map[string]*testservers.Server{}}
}

// newName returns a name for an integration, and for its folders, databases and mailbox.
func (p *casePool) newName() string { return fmt.Sprintf("case%d", p.names.Add(1)) }

// sharedTB reports to the case that starts a node or server, but stops it only after the last case.
type sharedTB struct {
	testing.TB
	owner *testing.T
}

func (s sharedTB) Cleanup(f func())         { s.owner.Cleanup(f) }
func (s sharedTB) Context() context.Context { return s.owner.Context() }
func (s sharedTB) TempDir() string          { return s.owner.TempDir() }

// lendNode gives s a node on which no other case runs, so that its connections can have their usual names.
func (p *casePool) lendNode(s *site) {
	lent := p.idleNode()
	if lent == nil {
		lent = siteOf(s.t, nodetest.Start(sharedTB{s.t, p.owner}, nodetest.Options{}))
	}
	s.Node, s.admin = lent.Node, lent.admin
	s.T = s.t
	s.t.Cleanup(func() {
		request := wire.WithNameAndBody(s.name, integrationapi.DeleteRequest{Force: true})
		if _, err := s.API.Call(p.owner.Context(), integrationapi.DeleteIntegration, request); err != nil || s.t.Failed() {
			_ = s.Stop() // its integration could reach the partners of the next case
			return
		}
		p.nodesMu.Lock()
		defer p.nodesMu.Unlock()
		p.idle = append(p.idle, lent)
	})
}

func (p *casePool) idleNode() (s *site) {
	p.nodesMu.Lock()
	defer p.nodesMu.Unlock()
	if len(p.idle) > 0 {
		s, p.idle = p.idle[0], p.idle[1:]
	}
	return s
}

func (p *casePool) server(t *testing.T, kind string, args []string) *testservers.Server {
	p.serversMu.Lock()
	defer p.serversMu.Unlock()
	key := kind + " " + strings.Join(args, " ")
	if p.servers[key] == nil {
		start := map[string]func(testing.TB) *testservers.Server{
			"postgres": testservers.Postgres, "mariadb": testservers.MariaDB, "mysql": testservers.MySQL,
		}[kind]
		server := start(sharedTB{t, p.owner})
		if len(args) > 0 {
			server.Restart(args...)
		}
		p.servers[key] = server
	}
	return p.servers[key]
}

func (p *casePool) imapServer(t *testing.T) *testservers.IMAPServer {
	p.serversMu.Lock()
	defer p.serversMu.Unlock()
	if p.imap == nil {
		p.imap = testservers.Dovecot(sharedTB{t, p.owner}, nil)
	}
	return p.imap
}
