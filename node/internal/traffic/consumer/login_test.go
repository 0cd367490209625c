package consumer_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

// guarded is a broker that requires a login for each ping, source and operation.
type guarded struct {
	*broker
	began time.Time

	mu       sync.Mutex
	password string
	failure  error // of every login, if set
	failed   []int // the minutes of the failed logins
}

type guardedLink struct {
	*guarded
	spec *odb.OutgoingSpec
	host connector.Host
}

func (g *guarded) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	return guardedLink{g, spec, h}, nil
}

func (*guarded) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{"guarded.send": connector.Do("guarded.send", effect.Writes, "Sends.",
		func(ctx context.Context, l guardedLink, _ *service.Call, _ *connector.On) (bool, error) {
			if err := l.Ping(ctx); err != nil {
				return false, connector.Unavailable(l.host.Name(), false, err)
			}
			return true, nil
		})}
}

func (l guardedLink) Ping(ctx context.Context) error {
	_, err := connector.Login(ctx, l.host, func() (bool, error) {
		password, err := l.host.Secret("/password", l.spec.Password)
		if l.spec.Password.IsZero() {
			return true, nil
		}
		<-time.After(time.Second)
		l.mu.Lock()
		defer l.mu.Unlock()
		if err = errors.Join(err, l.failure); err == nil && password != l.password {
			err = connector.LoginRejected(errors.New("wrong password"))
		}
		if err != nil {
			l.failed = append(l.failed, int(time.Since(l.began).Minutes()))
		}
		return true, err
	})
	return err
}

func (l guardedLink) Receive(ctx context.Context, sub connector.Subscription) (connector.Source, error) {
	if err := l.Ping(ctx); err != nil {
		return nil, err
	}
	return l.broker.Receive(ctx, sub)
}

func (g *guarded) set(password string, failure error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.password, g.failure = password, failure
}

func (g *guarded) wantFailures(t *testing.T, minutes ...int) {
	t.Helper()
	g.mu.Lock()
	defer g.mu.Unlock()
	if !slices.Equal(g.failed, minutes) {
		t.Errorf("logins failed in the minutes %v, want %v", g.failed, minutes)
	}
}

func withPassword(variable string) string {
	return fmt.Sprintf(`{"type":"amqp","username":"u","host":"broker.test","ping_every":"1s","password":{"ref":"env:%s"}}`, variable)
}

// runRejected starts a node with health checks, on which one connection has a wrong password.
func runRejected(t *testing.T, connection string, h service.Service) (*rig, *guarded) {
	t.Helper()
	g := &guarded{broker: &broker{}, began: time.Now(), password: "new"}
	r := run(t, "n", newStore("n"), g, h, `,"attempts":1,"max_in_flight":3`)
	synctest.Wait()
	r.box.Vault["OLD"], r.box.Vault["NEW"] = "old", "new"
	r.apply(connectortest.Specs{connection: withPassword("OLD")})
	r.box.Start()
	synctest.Wait()
	g.publish("", "1", "2", "3")
	return r, g
}

func TestRejectedLoginIsDelayed(t *testing.T) {
	sending := func(ctx context.Context, c *service.Call) error {
		_, err := c.Host(ctx, "guarded.send", []byte(`{"connection":"target"}`))
		return err
	}
	for name, repair := range map[string]func(r *rig, g *guarded, connection string){
		"changed definition": func(r *rig, _ *guarded, connection string) {
			r.apply(connectortest.Specs{connection: withPassword("NEW")})
		},
		"manual ping": func(r *rig, g *guarded, connection string) {
			g.set("old", nil)
			_, err := r.box.Ping(r.t.Context(), connection)
			check(r.t, err)
		},
		"ping on another node": func(r *rig, g *guarded, connection string) {
			g.set("old", nil)
			r.box.SkipLoginDelay(connection)
		},
	} {
		for connection, do := range map[string]func(context.Context, *service.Call) error{"broker": nil, "target": sending} {
			t.Run(name+"/"+connection, func(t *testing.T) {
				testkit.Bubble(t, func(t *testing.T) {
					r, g := runRejected(t, connection, &handler{do: do})
					pass(4 * time.Minute)
					g.wantFailures(t, 0, 1, 3)
					wantList(t, "verdicts", g.verdicts())
					r.wantProblem("wrong password; the next login is delayed until")
					repair(r, g, connection)
					pass(10 * time.Second)
					wantList(t, "verdicts", slices.Sorted(slices.Values(g.verdicts())), "1 done", "2 done", "3 done")
					r.wantState(channelapi.ChannelUp, "")
				})
			})
		}
	}
}

func TestLoginDelayGrowsToItsLimit(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		_, g := runRejected(t, "broker", &handler{})
		pass(95 * time.Minute)
		g.wantFailures(t, 0, 1, 3, 7, 15, 31, 61, 91)
	})
}

func TestOnlyManualPingsSkipTheLoginDelay(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		r, g := runRejected(t, "broker", &handler{})
		pass(10 * time.Second)
		r.box.Must("outgoing.ping", `{"connection":"broker"}`)
		g.wantFailures(t, 0)
		if _, err := r.box.Ping(t.Context(), "broker"); !connector.IsLoginRejected(err) {
			t.Errorf("the ping returned %v, want a rejection", err)
		}
		pass(3 * time.Minute)
		g.wantFailures(t, 0, 0, 2)
	})
}

// Some servers delay their rejections more each time, until the client times out.
func TestLoginDelayOutlastsTimeouts(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		r, g := runRejected(t, "broker", &handler{})
		pass(10 * time.Second)
		g.set("new", connector.AtStep(connector.StepLogin, errors.New("no response")))
		pass(2 * time.Minute)
		g.wantFailures(t, 0, 1, 2)

		g.set("old", connector.AtStep(connector.StepTCP, errors.New("connection refused")))
		pass(90 * time.Second)
		g.set("old", nil)
		pass(35 * time.Second)
		r.wantState(channelapi.ChannelUp, "")
	})
}

func TestRejectedLoginIsTheCause(t *testing.T) {
	sending := func(ctx context.Context, c *service.Call) error {
		_, err := c.Host(ctx, "guarded.send", []byte(`{"connection":"target"}`))
		return err
	}
	for connection, do := range map[string]func(context.Context, *service.Call) error{"broker": nil, "target": sending} {
		testkit.Bubble(t, func(t *testing.T) {
			r, _ := runRejected(t, connection, &handler{do: do})
			pass(30 * time.Second)
			r.wantCause(base.CauseLoginRejected, "connection", connection)
		})
	}
}
