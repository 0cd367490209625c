package admin

import (
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/platform/boundedmap"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// Audit keeps the audit log; *audit.Writer is one.
type Audit interface {
	// Write returns when the entry is kept.
	Write(e odb.AuditEntry)
	// Refused writes the entry of a refused attempt, or only counts it when who has
	// made too many; a quiet one is counted in any case.
	Refused(who string, quiet bool, e odb.AuditEntry)
}

// record makes the call's entry in the audit log, if it is worth one. It comes
// before the answer is sent, so that nobody knows of a change that the log does not.
func (a *API) record(c *endpoint.Call, err error) {
	status := c.Status
	var p *api.Problem
	if err != nil {
		p = problemOf(err)
		status = p.Status
	}
	refusals := []int{http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests}
	turnedAway := p != nil && p.Service == "" && slices.Contains(refusals, status)
	write := c.Route.Method != http.MethodGet && c.Route.Audit != wire.AuditDenied && !c.Notes.Quiet
	if write && !turnedAway && a.cfg.OnWrite != nil {
		a.cfg.OnWrite()
	}
	firstLook := (c.Route.Audit == wire.AuditReads || c.Notes.Looked || c.Notes.Searched) && p == nil && a.auditReaders.first(c, a.env.Now())
	if !turnedAway && !write && !firstLook {
		return
	}
	e := a.entry(c, status, p)
	if e.Outcome != odb.AuditRefused {
		a.cfg.Audit.Write(e)
		return
	}
	empty := c.Header.Get("Authorization") == "" && c.Header.Get("Cookie") == ""
	a.cfg.Audit.Refused(access.AddrKey(c.Addr()), empty && !write, e) // who presents nothing has tried nothing
}

// entry describes a call for the audit log.
func (a *API) entry(c *endpoint.Call, status int, p *api.Problem) odb.AuditEntry {
	actor := c.Actor()
	if actor.Name == "" {
		actor.Name = c.Notes.Tried
	}
	e := odb.AuditEntry{
		Actor: actor.Name, Source: actor.Source, Addr: actor.Addr, Action: c.Route.ID, Subject: c.Subject(),
		Outcome: odb.AuditDone, Revision: c.Notes.Revision, CID: c.CID(), Detail: strconv.Itoa(status),
	}
	if c.Notes.DryRun {
		e.Action += api.TextPreview // so that it cannot be mistaken for the change
	}
	why := c.Notes.Detail
	switch {
	case status >= http.StatusInternalServerError:
		e.Outcome = odb.AuditFailed
		why = p.Code
	case status == http.StatusBadRequest || status == http.StatusUnprocessableEntity:
		e.Outcome = odb.AuditRefused
		why = p.Code // the words of a fault may repeat what is in the body
	case status >= http.StatusBadRequest:
		e.Outcome = odb.AuditRefused
		why = p.Detail
	case c.Notes.Failed:
		e.Outcome = odb.AuditFailed
	}
	if why != "" {
		e.Detail += ": " + why
	}
	if c.Notes.Searched { // without the text, which can be personal data
		e.Detail += "; content searched"
	}
	return e
}

const (
	readAgain       = time.Minute // so long further looks of a caller at the same thing make no entry
	maxAuditReaders = 1000
)

// auditReaders remembers who has looked at what of late, so that reading the audit log page
// by page is one entry: else the one who checks it would never reach its end.
type auditReaders struct {
	mu   sync.Mutex
	last map[string]time.Time
}

// first reports whether a look is worth an entry.
func (l *auditReaders) first(c *endpoint.Call, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	who := c.Route.ID + " " + c.Subject() + " " + c.Caller.Account + " " + c.Addr()
	if at, ok := l.last[who]; ok && now.Sub(at) < readAgain {
		return false
	}
	if l.last == nil {
		l.last = map[string]time.Time{}
	}
	boundedmap.Trim(l.last, maxAuditReaders, func(at time.Time) bool { return now.Sub(at) >= readAgain })
	l.last[who] = now
	return true
}
