package odb

import (
	"crypto/sha256"
	"encoding/hex"
	"hash/fnv"
	"strings"
	"time"

	"signalbox.internal/odb/message"
	"signalbox.internal/odb/timetable"
)

// JobSpec says when a service is called, and what happens when that goes wrong. Exactly one
// of Cron, Interval and At is set.
type JobSpec struct {
	Service  string `json:"service" title:"Service" help:"The service that the job calls." ref:"service" required:"true" class:"portable"`
	Cron     string `json:"cron" title:"Cron" help:"Cron expression with five or six fields ([second] minute hour day month weekday), or a shortcut such as @daily. L, W and # are supported. If both day and weekday are set, the job runs when either matches." example:"30 2 * * *" oneof:"Schedule" class:"portable"`
	Interval string `json:"interval" title:"Interval" help:"Time between runs, counted from start, in weeks, days, hours, minutes and seconds. Intervals in days keep their time of day across daylight saving changes." example:"1d12h" oneof:"Schedule" class:"portable" with:"cron"`
	At       string `json:"at" title:"Once at" help:"Date and time of a single run, in the job's time zone." example:"2027-01-01 06:00" oneof:"Schedule" class:"portable" with:"cron"`
	Zone     string `json:"zone" title:"Time zone" help:"IANA time zone name." default:"UTC" example:"Europe/Warsaw" class:"portable"`
	Start    string `json:"start" title:"Start" help:"The job does not run before this time. Intervals are counted from it, or from a Monday at midnight if it is not set." example:"2027-01-01 06:00" advanced:"true" class:"portable"`
	End      string `json:"end" title:"End" help:"The job does not run after this time. A date without a time means the end of that day." example:"2027-12-31 18:00" advanced:"true" class:"portable"`
	Repeats  int    `json:"repeats" title:"Repeats" help:"Number of runs after which the job stops; 0 means no limit." min:"0" max:"1000000000" advanced:"true" class:"portable"`
	Enabled  bool   `json:"enabled" title:"Enabled" help:"A disabled job runs only when started manually." default:"true" class:"portable"`

	Payload JSON `json:"payload" title:"Payload" help:"Input for the service: any JSON value. Do not put credentials here, because anyone who can view the job can read it." example:"{\"day\": \"yesterday\"}" class:"portable"`

	Gap    string   `json:"gap" title:"When clocks go forward" help:"What happens to a run scheduled in the hour skipped when clocks go forward. later: delay it by the length of the jump; next: run it immediately after the jump; skip: do not run it." enum:"later,next,skip" default:"next" advanced:"true" class:"portable"`
	Fold   string   `json:"fold" title:"When clocks go back" help:"Which occurrence to use when the scheduled time occurs twice because clocks go back. Jobs that run hourly or more often always run at both." enum:"first,second,both" default:"first" advanced:"true" class:"portable"`
	Except []string `json:"except" title:"Except" help:"Calendars of days on which the job does not run." ref:"calendar" advanced:"true" class:"portable"`
	Jitter Duration `json:"jitter" title:"Jitter" help:"Maximum delay added to each run so that jobs do not all start at once. The delay is constant for a given job." advanced:"true" class:"portable"`

	Missed       string   `json:"missed" title:"Missed runs" help:"What happens to runs that are more than a minute overdue because no scheduler was available. once: catch up on the latest; all: catch up on all of them; skip: skip them." enum:"once,all,skip" default:"once" advanced:"true" class:"portable"`
	MissedWindow Duration `json:"missed_window" title:"Catch-up window" help:"Missed runs older than this are skipped." when:"missed=once,all" default:"24h" advanced:"true" class:"portable"`
	MaxMissed    int      `json:"max_missed" title:"Max catch-up runs" help:"Catch up on at most this many of the most recent missed runs." when:"missed=all" default:"100" min:"1" max:"10000" advanced:"true" class:"portable"`

	Overlap    string `json:"overlap" title:"Overlap policy" help:"What happens when a run is due while the previous one is still running. skip: skip it; queue_one: queue it and skip any further runs; queue: queue it; cancel: cancel the previous run; allow: run both." enum:"skip,queue_one,queue,cancel,allow" default:"skip" advanced:"true" class:"portable"`
	MaxRunning int    `json:"max_running" title:"Max concurrent runs" help:"Runs over this limit are queued." when:"overlap=allow" default:"10" min:"1" max:"10000" advanced:"true" class:"portable"`
	Group      string `json:"group" title:"Group" help:"Jobs in the same group share a concurrency limit." example:"backups" advanced:"true" class:"portable"`
	MaxOfGroup int    `json:"max_of_group" title:"Max concurrent runs in group" help:"A run is queued while this many runs of its group are in progress." default:"1" min:"1" max:"10000" advanced:"true" class:"portable"`

	Timeout    Duration `json:"timeout" title:"Timeout" help:"A run that takes longer is canceled." default:"1h" class:"portable"`
	Retries    int      `json:"retries" title:"Retries" help:"How many times a failed run is retried." min:"0" max:"1000" class:"portable"`
	Backoff    Duration `json:"backoff" title:"Initial backoff" help:"Delay before the first retry. It doubles with each further retry, up to 1h." default:"10s" advanced:"true" class:"portable"`
	Lost       string   `json:"lost" title:"On node failure" help:"What happens when a node fails during a run, leaving the outcome unknown. auto: again for an integration, which continues where it stopped, and otherwise leave; again: retry with the same idempotency key; leave: list the run in To do." enum:"auto,again,leave" default:"auto" was:"again" advanced:"true" class:"portable"`
	PauseAfter int      `json:"pause_after" title:"Pause after" help:"Pause the job automatically after this many consecutive failed runs; 0 means never." min:"0" max:"1000000" advanced:"true" class:"portable"`

	OnSuccess string `json:"on_success" title:"Next on success" help:"The job to run after this one succeeds." ref:"job" advanced:"true" class:"portable"`
	OnError   string `json:"on_error" title:"Next on error" help:"The job to run after this one fails." ref:"job" advanced:"true" class:"portable"`

	Description string `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"portable"`

	bindings
}

// CalendarSpec names days on which jobs are not called.
type CalendarSpec struct {
	Days        []string `json:"days" title:"Days" help:"Dates, date ranges, annually recurring dates and weekdays." example:"2027-04-05, 2027-12-24/2028-01-02, 12-25, sun" class:"portable"`
	Description string   `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"portable"`

	bindings
}

// Rule says when the job of an id is due, with the days of its calendars as a snapshot
// has them.
func (s *JobSpec) Rule(id string, all *Snapshot) timetable.Rule {
	r := timetable.Rule{
		Cron: s.Cron, Interval: s.Interval, At: s.At, Zone: s.Zone, Start: s.Start, End: s.End,
		Gap: s.Gap, Fold: s.Fold, Shift: s.shift(id),
	}
	for _, name := range s.Except {
		if c, ok := Find[*CalendarSpec](all, "calendar", name); ok {
			r.Except = append(r.Except, c.Days...)
		}
	}
	return r
}

// Trigger tells rules apart by which repeats are counted: another one counts anew. It is
// a hash, since rules may be long.
func (s *JobSpec) Trigger() string {
	sum := sha256.Sum256([]byte(strings.Join([]string{s.Cron, s.Interval, s.At, s.Zone, s.Start}, "|")))
	return hex.EncodeToString(sum[:])
}

// shift returns by how much a job comes later: a part of Jitter, in whole milliseconds,
// that is always the same for one id.
func (s *JobSpec) shift(id string) time.Duration {
	h := fnv.New64a()
	_, _ = h.Write([]byte(id)) // a hash never fails
	steps := uint64(s.Jitter.Std().Milliseconds()) + 1
	return time.Duration(h.Sum64()%steps) * time.Millisecond
}

func (s *JobSpec) tidy() { s.Interval = timetable.StoredInterval(s.Interval) }

// Validate holds the job to the rules of a timetable, but for its calendars, which it does
// not have.
func (s *JobSpec) Validate() Faults {
	own := *s
	own.Except = nil
	_, bad := timetable.New(own.Rule("", nil))
	var f Faults
	for _, fault := range bad {
		f.Report("/"+fault.Field, &fault.Notice)
	}
	return f
}

// Validate makes sure that the days can be read.
func (s *CalendarSpec) Validate() Faults {
	var f Faults
	if _, err := timetable.ParseDays(s.Days); err != nil {
		f.Report("/days", message.Of(err))
	}
	return f
}
