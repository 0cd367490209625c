package client

import (
	"encoding/json"
	"time"

	"signalbox.internal/odb"
)

// Schedule is how the scheduler of the cluster stands.
type Schedule struct {
	Leader      string        `json:"leader,omitempty" jsonschema:"name of the node that schedules; empty: none does"`
	Term        int64         `json:"term" jsonschema:"number of its leadership"`
	Since       time.Time     `json:"since,omitzero" jsonschema:"when the leader took over"`
	LastTick    time.Time     `json:"last_tick,omitzero" jsonschema:"when it last looked for jobs that are due"`
	Until       time.Time     `json:"until,omitzero" jsonschema:"every call planned up to here is in the ledger"`
	State       string        `json:"state" jsonschema:"up, late, paused or down"`
	Why         string        `json:"why,omitempty"`
	Candidates  []string      `json:"candidates" jsonschema:"names of the nodes that may schedule"`
	Waiting     int           `json:"waiting" jsonschema:"runs that wait for their turn"`
	Running     int           `json:"running"`
	DelayP50MS  float64       `json:"delay_p50_ms" jsonschema:"from planned to started, of the last runs"`
	DelayP99MS  float64       `json:"delay_p99_ms"`
	ClockOffMS  float64       `json:"clock_off_ms" jsonschema:"how far the leader's clock is from that of the ODB"`
	Pause       *Pause        `json:"pause,omitempty" jsonschema:"of all jobs"`
	Housekeeper []Housekeeper `json:"housekeeping" jsonschema:"the product's own jobs"`
}

// Housekeeper is one of the product's own jobs.
type Housekeeper struct {
	Name string    `json:"name"`
	Does string    `json:"does"`
	Next time.Time `json:"next,omitzero"`
	Last *Run      `json:"last,omitempty"`
}

// Pause says that jobs are not called by their schedule.
type Pause struct {
	Since time.Time `json:"since"`
	Until time.Time `json:"until,omitzero" jsonschema:"when it ends by itself; absent: never"`
	By    string    `json:"by,omitempty" jsonschema:"absent: the scheduler itself, after too many failures"`
	Why   string    `json:"why,omitempty"`
	All   bool      `json:"all,omitempty" jsonschema:"it is a pause of all jobs"`
}

// Job is how a job stands; its definition says what it does.
type Job struct {
	Job      string    `json:"job"`
	ID       string    `json:"id"`
	Service  string    `json:"service"`
	When     string    `json:"when" jsonschema:"its rule, as the definition has it"`
	Zone     string    `json:"zone"`
	State    string    `json:"state" jsonschema:"waiting, running, paused, disabled or over"`
	Next     time.Time `json:"next,omitzero"`
	Last     *Run      `json:"last,omitempty" jsonschema:"the last one that was begun or left out"`
	Running  int       `json:"running"`
	Waiting  int       `json:"waiting"`
	Failures int       `json:"failures" jsonschema:"in a row, up to now"`
	Pause    *Pause    `json:"pause,omitempty"`
	Text     string    `json:"description,omitempty"`
	Warning  string    `json:"warning,omitempty" jsonschema:"why the job's schedule is ambiguous"`
}

// PauseJobs keeps jobs from being called by their schedule.
type PauseJobs struct {
	Until time.Time `json:"until,omitzero" jsonschema:"when it ends by itself; absent: never"`
	Why   string    `json:"why,omitempty"`
}

// RunJob has a job called now, a disabled or paused one too.
type RunJob struct {
	Payload json.RawMessage `json:"payload,omitempty" jsonschema:"the service's input, in the place of the job's own"`
}

// Backfill has a job called for the times of its rule that have passed.
type Backfill struct {
	From   time.Time `json:"from" jsonschema:"the first time that counts"`
	To     time.Time `json:"to" jsonschema:"the first time that counts no more; at most now"`
	DryRun bool      `json:"dry_run,omitempty" jsonschema:"only say what would be planned"`
}

// Backfilled says what a backfill planned, or would plan.
type Backfilled struct {
	Job    string    `json:"job"`
	Calls  int       `json:"calls" jsonschema:"how many are planned"`
	Before int       `json:"before" jsonschema:"how many were left out, because a backfill had them before"`
	First  []Planned `json:"first" jsonschema:"the first ones, at most a hundred"`
	DryRun bool      `json:"dry_run,omitempty"`
}

// PreviewJob asks when a job would be called that is not saved.
type PreviewJob struct {
	Spec json.RawMessage `json:"spec" jsonschema:"as the schema of the kind job says"`
	N    int             `json:"n,omitempty" jsonschema:"how many calls: 1 to 1000; 10 when absent"`
	From time.Time       `json:"from,omitzero" jsonschema:"calls after it; absent: now"`
}

// JobPreview is when a job would be called, or what is wrong with it.
type JobPreview struct {
	Next     []Planned  `json:"next" jsonschema:"empty when it is never called by itself"`
	Faults   odb.Faults `json:"faults,omitempty" jsonschema:"what is wrong with the spec"`
	Warnings []string   `json:"warnings,omitempty" jsonschema:"settings that are valid but ambiguous"`
}

// Run is one planned call of a job and what became of it.
type Run struct {
	ID       string          `json:"id"`
	Job      string          `json:"job"`
	Planned  time.Time       `json:"planned"`
	Origin   string          `json:"origin" jsonschema:"schedule, backfill, hand or job"`
	State    string          `json:"state" jsonschema:"planned, claimed, started, done, failed, timed_out, unknown or skipped"`
	Reason   string          `json:"reason,omitempty"`
	Started  time.Time       `json:"started,omitzero"`
	Finished time.Time       `json:"finished,omitzero"`
	DelayMS  float64         `json:"delay_ms,omitempty" jsonschema:"from planned to started"`
	TookMS   float64         `json:"took_ms,omitempty"`
	Node     string          `json:"node,omitempty"`
	Term     int64           `json:"term,omitempty"`
	Attempt  int             `json:"attempt,omitempty"`
	CID      string          `json:"cid,omitempty"`
	Service  string          `json:"service,omitempty"`
	Version  string          `json:"version,omitempty"`
	By       string          `json:"by,omitempty" jsonschema:"who asked for it"`
	After    string          `json:"after,omitempty" jsonschema:"id of the run that it follows"`
	Payload  json.RawMessage `json:"payload,omitempty"`
	Size     int64           `json:"output_size,omitempty"`
	Output   string          `json:"output,omitempty" jsonschema:"the end of the service's answer"`
	Late     bool            `json:"late,omitempty" jsonschema:"it began more than ten seconds after its time"`
	Own      bool            `json:"own,omitempty" jsonschema:"of the product's own jobs"`
}

// Planned is a call that is to come.
type Planned struct {
	Job     string    `json:"job"`
	Planned time.Time `json:"planned"`
	Local   string    `json:"local" jsonschema:"in the job's time zone, with its offset"`
	Note    string    `json:"note,omitempty" jsonschema:"what a change of the clocks does to it"`
	Warning string    `json:"warning,omitempty" jsonschema:"why the job's schedule is ambiguous"`
}

// WhyNot answers why a job was or was not called at a time.
type WhyNot struct {
	Job    string    `json:"job"`
	At     time.Time `json:"at"`
	Answer string    `json:"answer" jsonschema:"one sentence"`
	Facts  []string  `json:"facts" jsonschema:"what it rests on, in the order of time"`
	Run    *Run      `json:"run,omitempty" jsonschema:"the one that was planned then, or nearest to it"`
	Zone   string    `json:"zone" jsonschema:"the job's time zone, whose clocks show the times in answer and facts"`
}

// HourLoad is how many calls are planned within an hour.
type HourLoad struct {
	At    time.Time `json:"at"`
	Calls int       `json:"calls"`
	Jobs  []string  `json:"jobs" jsonschema:"the ones with the most calls, at most ten"`
}
