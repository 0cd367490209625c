package consumer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const (
	firstWait   = time.Second // before a source that broke off is begun anew; then twice as long each time
	longestWait = 30 * time.Second
	pauseEvery  = time.Second      // is asked whether the node takes work
	lookEvery   = 10 * time.Second // at the messages that are dead
	mostDead    = 100              // that are counted
)

// feed runs one channel as one revision has it.
type feed struct {
	m       *Manager
	channel odb.Named[*odb.ChannelSpec]
	from    []byte // the definition of its connection
	rules   *payload.Rules
	log     *slog.Logger
	stopped context.Context // ends when another revision takes its place
	stop    context.CancelFunc
	ended   chan struct{} // closed when it is done with all messages
	buried  chan struct{} // the dead messages have changed
	stuck   atomic.Pointer[[]connector.Stuck]
	dying   sync.Map   // ids of the messages that are being settled as dead
	listing sync.Mutex // keeps an older list of dead messages from replacing a newer one

	progress progress

	mu      sync.Mutex
	loan    *loan  // nil while no source is open
	down    string // why no messages come; empty: they do
	since   time.Time
	waiting map[string]string // by message: what its service lacks
	dead    []connector.Failure
	remedy  string // for those
}

// errPaused ends a session while the node takes no work: others may have the messages.
var errPaused = errors.New("the node is not accepting work")

func newFeed(m *Manager, d odb.Named[*odb.ChannelSpec], from odb.Definition, rules *payload.Rules) *feed {
	stopped, stop := context.WithCancel(context.Background())
	return &feed{
		m: m, channel: d, from: from.Spec, rules: rules, log: m.log.With("channel", d.Name),
		stopped: stopped, stop: stop, ended: make(chan struct{}), buried: make(chan struct{}, 1), waiting: map[string]string{},
	}
}

// runs reports whether the feed is that of these definitions.
func (f *feed) runs(d odb.Named[*odb.ChannelSpec], from odb.Definition) bool {
	return f != nil && bytes.Equal(f.channel.Spec, d.Spec) && bytes.Equal(f.from, from.Spec)
}

// run takes messages until ctx ends or the feed is stopped, and returns when all that it
// has taken are settled. calls is the context of the service's calls.
func (f *feed) run(ctx, calls context.Context, before *feed) {
	defer close(f.ended)
	if before != nil {
		<-before.ended // its messages are its own
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(f.stopped, cancel)() //nolint:contextcheck // either of the two ends it
	for wait := firstWait; ctx.Err() == nil; wait = min(2*wait, longestWait) {
		for !f.m.cfg.Takes() {
			if !sleep(ctx, pauseEvery) {
				return
			}
		}
		began := time.Now()
		err := f.session(ctx, calls)
		if ctx.Err() != nil {
			return
		}
		if errors.Is(err, errPaused) || time.Since(began) > longestWait {
			wait = firstWait
		}
		if !errors.Is(err, errPaused) {
			f.isDown(err)
		}
		sleep(ctx, time.Duration(float64(wait)*(0.9+0.2*rand.Float64())))
	}
}

// session takes messages from one source until it comes to its end.
func (f *feed) session(ctx, calls context.Context) error {
	source, release, err := f.receive(ctx, connector.Subscription{Named: f.channel})
	if err != nil {
		return err
	}
	defer release()
	defer func() {
		if err := source.Close(); err != nil {
			f.log.Warn("cannot return unacknowledged messages to their source", "error", err)
		}
	}()
	defer f.lend(source, calls.Done())()
	f.isUp()
	ctx, end := context.WithCancelCause(ctx)
	var work sync.WaitGroup
	defer work.Wait()
	defer end(nil)
	if keeper, ok := source.(connector.Keeper); ok {
		work.Go(func() { f.watch(ctx, keeper) })
	}
	if inspector, ok := source.(connector.Inspector); ok {
		work.Go(func() { f.inspect(ctx, inspector) })
	}
	work.Go(func() {
		for sleep(ctx, pauseEvery) {
			if !f.m.cfg.Takes() {
				end(errPaused)
			}
		}
	})
	slots := make(chan struct{}, max(f.channel.S.MaxInFlight, 1))
	for {
		select {
		case slots <- struct{}{}:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		d, err := source.Next(ctx)
		if ctx.Err() != nil && err != nil {
			return context.Cause(ctx)
		}
		if err != nil {
			return err
		}
		work.Go(func() {
			defer func() { <-slots }()
			if err := f.deliver(ctx, calls, d); err != nil {
				end(err) // or the service would be called with it again and again
			}
		})
	}
}

// watch keeps up with the messages that are dead: people may take them away.
func (f *feed) watch(ctx context.Context, k connector.Keeper) {
	for {
		f.listDead(ctx, k)
		timer := time.NewTimer(lookEvery)
		select {
		case <-ctx.Done():
			timer.Stop()
			return
		case <-f.buried:
		case <-timer.C:
		}
		timer.Stop()
	}
}

func (f *feed) listDead(ctx context.Context, k connector.Keeper) {
	f.listing.Lock()
	defer f.listing.Unlock()
	dead, err := k.Failures(ctx, mostDead)
	if err != nil {
		return
	}
	remedy := k.Remedy()
	if _, ok := k.(connector.Reclaimer); ok {
		remedy = fmt.Sprintf("resend or discard it (signalbox messages --unresolved --channel %s), or %s", f.channel.Name, remedy)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dead, f.remedy = dead, remedy
}

// deadChanged has the dead messages listed again.
func (f *feed) deadChanged() {
	select {
	case f.buried <- struct{}{}:
	default:
	}
}

func (f *feed) isUp() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.down != "" {
		f.log.Info("channel resumed receiving messages")
	}
	f.down = ""
}

func (f *feed) isDown(err error) {
	why := err.Error()
	if e, ok := errors.AsType[*service.Error](err); ok {
		why = e.Message
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.down == "" {
		f.since = time.Now()
		f.log.Warn("channel cannot receive messages", "error", err)
	}
	f.down = why
}

// reasons says what is not as it should be with the channel.
func (f *feed) reasons() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	var all []string
	if f.down != "" {
		all = append(all, fmt.Sprintf("no messages received since %s: %s", f.since.UTC().Format(time.RFC3339), f.down))
	}
	for _, lack := range f.waiting {
		all = append(all, fmt.Sprintf("messages are waiting: %s", lack))
		break // all for the same
	}
	if n := len(f.dead); n > 0 {
		newest := f.dead[0]
		all = append(all, fmt.Sprintf("%d failed; the latest is %s: %s; %s; for details, run signalbox trace %s", n, newest.ID, newest.Error, f.remedy, newest.CID))
	}
	return all
}

// sleep waits; false when ctx ends before.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-timer.C:
		return true
	}
}

func (f *feed) receive(ctx context.Context, sub connector.Subscription) (connector.Source, func(), error) {
	if sub.S.Transport != "topic" && !sub.S.Async {
		return f.m.cfg.Connections.Receive(ctx, sub)
	}
	if f.m.cfg.Topics == nil {
		return nil, nil, errors.New("this node has no topics")
	}
	source, err := f.m.cfg.Topics.Receive(ctx, sub)
	return source, func() {}, err
}
