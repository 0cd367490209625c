package client

import "signalbox.internal/node/api"

// Schedule is an alias for [api.Schedule].
type Schedule = api.Schedule

// Housekeeper is an alias for [api.Housekeeper].
type Housekeeper = api.Housekeeper

// Pause is an alias for [api.Pause].
type Pause = api.Pause

// Job is an alias for [api.Job].
type Job = api.Job

// PauseJobs is an alias for [api.PauseJobs].
type PauseJobs = api.PauseJobs

// RunJob is an alias for [api.RunJob].
type RunJob = api.RunJob

// Backfill is an alias for [api.Backfill].
type Backfill = api.Backfill

// Backfilled is an alias for [api.Backfilled].
type Backfilled = api.Backfilled

// PreviewJob is an alias for [api.PreviewJob].
type PreviewJob = api.PreviewJob

// JobPreview is an alias for [api.JobPreview].
type JobPreview = api.JobPreview

// Run is an alias for [api.Run].
type Run = api.Run

// Planned is an alias for [api.Planned].
type Planned = api.Planned

// WhyNot is an alias for [api.WhyNot].
type WhyNot = api.WhyNot

// HourLoad is an alias for [api.HourLoad].
type HourLoad = api.HourLoad
