package admin

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/api"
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

// notes are what a handler tells for the entry of its call.
type notes struct {
	tried    string // the account that a caller who was not let in stands for
	subject  string // when the path does not tell it
	revision int64  // that the call made
	detail   string
	looked   bool // into what the audit log has each look at
	searched bool // the call searches message content
	dryRun   bool // the call is a preview and changes nothing
}

// audit tells the log of the node and the audit log what a handler has done. more
// are keys and values as for slog and must be fit for both: never a secret.
// "revision" and "subject" go to the fields of these names.
func (a *API) audit(c *call, what string, more ...any) {
	detail := []string{what}
	for i := 0; i+1 < len(more); i += 2 {
		switch key := more[i]; {
		case key == "revision":
			c.notes.revision, _ = more[i+1].(int64)
		case key != "subject" && more[i+1] != "":
			detail = append(detail, fmt.Sprintf("%v %v", key, more[i+1]))
		case key == "subject" && c.notes.subject == "":
			c.notes.subject = "account/" + fmt.Sprint(more[i+1])
		}
	}
	c.notes.detail = strings.Join(detail, ", ")
	args := append([]any{"action", what, "cid", c.cid(), "account", c.who.account, "addr", c.addr()}, more...)
	a.cfg.Log.InfoContext(c.Context(), "admin action", args...)
}

// about notes what a call is about when its path does not tell: a kind and names.
func (c *call) about(kind string, names ...string) {
	if len(names) > 0 {
		c.notes.subject = kind + "/" + shorten(names)
	}
}

// record makes the call's entry in the audit log, if it is worth one. It comes
// before the answer is sent, so that nobody knows of a change that the log does not.
func (a *API) record(c *call, err error) {
	status := c.status
	var p *api.Problem
	if err != nil {
		p = problemOf(err)
		status = p.Status
	}
	refusals := []int{http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests}
	turnedAway := p != nil && p.Service == "" && slices.Contains(refusals, status)
	write := c.route.method != http.MethodGet && c.route.id != "invoke" && !c.route.quiet
	firstLook := (c.route.audited || c.notes.looked || c.notes.searched) && p == nil && a.auditReaders.first(c, a.cfg.Now())
	if !turnedAway && !write && !firstLook {
		return
	}
	e := a.entry(c, status, p)
	if e.Outcome != odb.AuditRefused {
		a.cfg.Audit.Write(e)
		return
	}
	empty := c.Header.Get("Authorization") == "" && c.Header.Get("Cookie") == ""
	a.cfg.Audit.Refused(addrKey(c.addr()), empty && !write, e) // who presents nothing has tried nothing
}

// entry describes a call for the audit log.
func (a *API) entry(c *call, status int, p *api.Problem) odb.AuditEntry {
	actor := c.actor()
	if actor.Name == "" {
		actor.Name = c.notes.tried
	}
	e := odb.AuditEntry{
		Actor: actor.Name, Source: actor.Source, Addr: actor.Addr, Action: c.route.id, Subject: c.subject(),
		Outcome: odb.AuditDone, Revision: c.notes.revision, CID: c.cid(), Detail: strconv.Itoa(status),
	}
	if c.notes.dryRun {
		e.Action += api.TextPreview // so that it cannot be mistaken for the change
	}
	why := c.notes.detail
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
	}
	if why != "" {
		e.Detail += ": " + why
	}
	if c.notes.searched { // without the text, which can be personal data
		e.Detail += "; content searched"
	}
	return e
}

// recordLock makes the entry of an account that a wrong password has locked.
func (a *API) recordLock(c *call, name string) {
	actor := c.actor()
	a.cfg.Audit.Write(odb.AuditEntry{
		Source: actor.Source, Addr: actor.Addr, Action: "lockAccount", Subject: "account/" + name, Outcome: odb.AuditDone,
		Detail: fmt.Sprintf("%d wrong passwords", a.locks.rule.Failures), CID: c.cid(),
	})
}

// subject is what the call is about: what its handler has noted, else what its
// path tells.
func (c *call) subject() string {
	if c.notes.subject != "" {
		return c.notes.subject
	}
	first, _, _ := strings.Cut(strings.TrimPrefix(c.route.path, api.Prefix+"/"), "/")
	kind, name, id, key := c.param("kind"), c.param("name"), c.param("id"), c.param("key")
	switch {
	case kind != "" && name != "":
		return kind + "/" + odb.CleanName(name)
	case kind != "":
		return kind
	case name != "":
		return strings.TrimSuffix(first, "s") + "/" + odb.CleanName(name)
	case key != "":
		return first + "/" + key
	case id != "":
		return strings.TrimSuffix(first, "s") + "/" + id
	}
	return ""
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
func (l *auditReaders) first(c *call, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	who := c.route.id + " " + c.subject() + " " + c.who.account + " " + c.addr()
	if at, ok := l.last[who]; ok && now.Sub(at) < readAgain {
		return false
	}
	if l.last == nil {
		l.last = map[string]time.Time{}
	}
	trim(l.last, maxAuditReaders, func(at time.Time) bool { return now.Sub(at) >= readAgain })
	l.last[who] = now
	return true
}
