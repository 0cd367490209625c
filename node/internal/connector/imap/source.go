package imap

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emersion/go-imap/v2"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/odb"
)

// maxStored is the largest oversized mail that is retained for its dead letter.
const maxStored = 4 << 20

// source reads one folder.
type source struct {
	link     *link
	channel  connector.Subscription
	rules    *odb.IMAPSource
	session  *session
	folderID string
	validity uint32
	criteria imap.SearchCriteria

	wake    chan struct{}
	changed atomic.Bool // the folder should be searched
	poll    *time.Ticker

	// A download continues when the context of Next ends, because aborting it would close the
	// connection on which running calls must still be settled.
	result  chan result // of the running search or download; nil if there is none
	working sync.WaitGroup
	life    context.Context
	stop    context.CancelFunc

	saving   sync.Mutex // guards position and batch; taken before the session's turn and mu
	position position
	batch    batch

	mu      sync.Mutex
	queue   []imap.UID        // found and not yet delivered, ascending
	open    map[imap.UID]bool // delivered and not yet finished
	highest imap.UID          // with after=keep: searches start above it
}

type result struct {
	delivery *connector.Delivery
	err      error
}

// Receive implements [connector.Receiver].
func (l *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	if last := l.lastDenial(channel); time.Now().Before(last.until) {
		return nil, last.err
	}
	s, err := l.start(ctx, channel)
	l.noteStart(channel, err)
	return s, err
}

func (l *link) start(ctx context.Context, channel connector.Subscription) (_ connector.Source, err error) {
	rules := &channel.S.IMAP
	place := sha256.Sum256(fmt.Appendf(nil, "%q%q%q", strings.ToLower(l.spec.Host), l.spec.Username, rules.Folder))
	s := &source{link: l, channel: channel, rules: rules, folderID: fmt.Sprintf("%x", place[:4]), wake: make(chan struct{}, 1), open: map[imap.UID]bool{}}
	s.changed.Store(true)
	if s.session, err = l.connect(ctx, func() { s.changed.Store(true); s.signal() }); err != nil {
		return nil, err
	}
	var folder *imap.SelectData
	err = s.session.do(ctx, func() (err error) {
		folder, err = s.session.open(rules)
		return err
	})
	if err == nil && rules.After == "flag" {
		s.criteria.NotFlag = []imap.Flag{imap.Flag(rules.Flag)}
		err = s.adoptFlag(ctx)
	}
	if err == nil {
		s.validity = folder.UIDValidity
		if rules.After == "keep" {
			err = s.resume(ctx, folder)
		} else {
			err = s.resumeBatch(ctx)
		}
	}
	if err != nil {
		s.session.close(ctx)
		return nil, err
	}
	if p := s.position; p.Renumbered && !p.Started.IsZero() {
		s.criteria.Since = p.Started.AddDate(0, 0, -1) // servers compare dates in their own time zone
	}
	s.highest, s.poll = s.position.Last, time.NewTicker(rules.Every.Std())
	s.life, s.stop = context.WithCancel(context.WithoutCancel(ctx))
	s.working.Go(s.flushPeriodically)
	l.sources.add(s)
	return s, nil
}

func (s *source) signal() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Next implements [connector.Source].
func (s *source) Next(ctx context.Context) (*connector.Delivery, error) {
	if s.result == nil {
		done := make(chan result, 1)
		s.result = done
		s.working.Go(func() {
			var r result
			defer func() { // the runner cannot recover a panic of this goroutine
				if p := recover(); p != nil {
					r.err = fmt.Errorf("the IMAP client panicked: %v", p)
				}
				done <- r
			}()
			r.delivery, r.err = s.await(s.life)
		})
	}
	select {
	case r := <-s.result:
		s.result = nil
		return r.delivery, r.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// await returns the next mail. IDLE only shortens the wait, because servers can miss announcements.
func (s *source) await(ctx context.Context) (*connector.Delivery, error) {
	for {
		if uid, ok := s.take(); ok {
			if d, err := s.load(ctx, uid); d != nil || err != nil {
				return d, err
			}
			continue
		}
		if s.changed.Swap(false) {
			if err := s.session.do(ctx, s.search); err != nil {
				return nil, fmt.Errorf("search the folder: %w", err)
			}
			continue
		}
		if err := s.session.do(ctx, s.idle); err != nil {
			return nil, err
		}
		select {
		case <-s.wake:
		case <-s.poll.C:
			s.changed.Store(true)
		case <-s.session.Closed():
			return nil, s.session.socket.cause(errors.New("the server closed the connection"))
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (s *source) idle() (err error) {
	if s.session.Caps().Has(imap.CapIdle) {
		if s.session.idling, err = s.session.Idle(); rejected(err) {
			return nil
		}
	}
	return err
}

func (s *source) search() error {
	found, err := s.session.search(s.criteria, s.highest)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.rules.After == "keep" && len(found) > 0 {
		s.highest = found[len(found)-1]
	}
	s.queue = append(s.queue, slices.DeleteFunc(found, func(uid imap.UID) bool { return s.open[uid] })...)
	slices.Sort(s.queue)
	s.queue = slices.Compact(s.queue)
	return err
}

func (s *source) take() (uid imap.UID, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.queue) == 0 {
		return 0, false
	}
	uid, s.queue = s.queue[0], s.queue[1:]
	s.open[uid] = true
	return uid, true
}

func (s *source) release(uid imap.UID, again bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, uid)
	if at, queued := slices.BinarySearch(s.queue, uid); again && !queued {
		s.queue = slices.Insert(s.queue, at, uid)
	}
}

// idOf returns the message ID of a mail.
func (s *source) idOf(uid imap.UID) string {
	return fmt.Sprintf("%s-%d-%d", s.folderID, s.validity, uid)
}

// load downloads a mail. It returns nil if the mail is gone or was already processed.
func (s *source) load(ctx context.Context, uid imap.UID) (*connector.Delivery, error) {
	d := &connector.Delivery{ID: s.idOf(uid), QueueEntry: resumable.EntryByID, Type: mail.MediaType}
	d.Settle = func(ctx context.Context, v connector.Verdict, _ []byte) error { return s.settle(ctx, uid, d.ID, v) }
	if earlier, ok := s.link.unsettled.Load(s.channel.ID + d.ID); ok {
		verdict, _ := earlier.(connector.Verdict)
		return nil, d.Settle(ctx, verdict, nil)
	}
	limit := max(int64(s.rules.MaxSize), maxStored)
	var m message
	err := s.session.do(ctx, func() (err error) {
		m, d.Fault, err = s.download(uid, d.ID, limit+1)
		return err
	})
	switch {
	case err != nil:
		return nil, fmt.Errorf("fetch the mail with UID %d: %w", uid, err)
	case m.raw == nil && d.Fault == nil:
		s.release(uid, false)
		return nil, nil
	case int64(len(m.raw)) > limit:
		d.Fault, m.size = mail.Oversized(s.channel.S), max(m.size, int64(len(m.raw)))
	case d.Fault == nil:
		d.Body, m.size = m.raw, int64(len(m.raw)) // the stated size can be an estimate
	}
	// Time stays unset: max_wait would otherwise have expired for mail that is older than the channel.
	d.Meta = map[string]any{"imap": map[string]any{
		"folder": s.rules.Folder, "uid": uint32(uid), "size": m.size, "received": m.received.UTC().Format(time.RFC3339),
	}}
	return d, nil
}

func (s *source) settle(ctx context.Context, uid imap.UID, id string, v connector.Verdict) (err error) {
	defer s.signal() // to deliver it again, or to resume IDLE
	switch {
	case v == connector.Returned:
		s.release(uid, true)
		return nil
	case s.rules.After == "keep":
		err = s.advance(ctx, uid)
	case v == connector.Done:
		return s.finish(ctx, uid)
	default:
		err = s.session.do(ctx, func() error { return s.dispose([]imap.UID{uid}, v) })
	}
	if err != nil {
		s.link.unsettled.Store(s.channel.ID+id, v)
	} else {
		s.link.unsettled.Delete(s.channel.ID + id)
	}
	return err
}

// dispose moves, flags or deletes finished mail. The caller has the session's turn, so that no search
// finds the mail again.
func (s *source) dispose(uids []imap.UID, v connector.Verdict) (err error) {
	if len(uids) > 1 { // servers reject the whole set if a mail in it is gone and they have not yet reported that
		if err := s.session.Noop().Wait(); err != nil {
			return err
		}
	}
	switch set := imap.UIDSetNum(uids...); {
	case s.rules.After == "flag":
		err = s.session.flag(set, imap.Flag(s.rules.Flag))
	case v == connector.Dead:
		err = s.session.move(set, s.rules.Failed)
	case s.rules.After == "move":
		err = s.session.move(set, s.rules.Done)
	default:
		err = s.session.remove(set)
	}
	if err != nil {
		return err
	}
	for _, uid := range uids {
		s.release(uid, false)
		s.link.unsettled.Delete(s.channel.ID + s.idOf(uid))
	}
	return nil
}

// Probe implements [connector.Prober]. A running command has its own timeout, so it is not interrupted.
func (s *source) Probe(ctx context.Context) error {
	if err := s.batch.failure.Load(); err != nil {
		return *err
	}
	select {
	case s.session.turn <- struct{}{}:
		defer s.signal()
		return s.session.run(ctx, func() error { return s.session.Noop().Wait() })
	default:
		return nil
	}
}

// Backlog implements [connector.Measurer]. It counts the unfinished mail of the last search.
func (s *source) Backlog(context.Context) (connector.Backlog, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return connector.Backlog{Messages: int64(len(s.queue) + len(s.open))}, nil
}

// Close implements [connector.Source].
func (s *source) Close() error {
	s.link.sources.remove(s)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(s.life), logoutTime)
	defer cancel()
	defer context.AfterFunc(ctx, s.stop)()
	if err := s.flush(ctx); err != nil {
		s.link.host.Log().Warn("processed mail stays in its folder until the channel reconnects", "channel", s.channel.Name, "error", err)
	}
	s.stop()
	s.working.Wait()
	s.poll.Stop()
	s.session.close(s.life)
	return nil
}
