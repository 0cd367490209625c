package rehearsalapi

// The reasons of an [Omission].
const (
	ReasonSamplesOff    = "samples_off"    // the channel retains no samples; the app offers to enable them
	ReasonNoContent     = "no_content"     // messages.content is none
	ReasonNoSamples     = "no_samples"     // none has arrived yet
	ReasonNewSource     = "new_source"     // the change creates the channel or job
	ReasonRemovedSource = "removed_source" // the change deletes or disables it
	ReasonJob           = "job"            // a job that has no input to compare
	ReasonRedacted      = "redacted"       // the sample lacks a redacted field, or contained a secret
	ReasonTooLarge      = "too_large"      // the sample or its results exceed a limit
	ReasonUnreadable    = "unreadable"     // the sample cannot be read
	ReasonLanguage      = "language"       // a Python or Go service can bypass the node
	ReasonWorkflow      = "workflow"       // the service is a workflow
	ReasonConnection    = "connection"     // it reads from a connection that the change creates or alters
	ReasonReadsOff      = "reads_off"      // it needs a read, and the rehearsal is without reads
	ReasonReadFailed    = "read_failed"    // a partner failed or throttled a read
	ReasonSecret        = "secret"         // the code needs the value of a secret
	ReasonOperation     = "operation"      // the code needs an operation that a rehearsal cannot provide
	ReasonResponse      = "response"       // a target needs the response to a write
	ReasonOnlyRead      = "only_read"      // no sample reached a write, possibly because each is now a duplicate
	ReasonRandom        = "random"         // a field differs in each run, so it cannot be compared
	ReasonFailsAlready  = "fails_already"  // the current and the proposed version both fail
	ReasonSetting       = "setting"        // the change alters something that samples cannot show
	ReasonTimeLimit     = "time_limit"     // the rehearsal ran out of time
	ReasonCanceled      = "canceled"       // a user canceled the rehearsal
	ReasonNode          = "node"           // a node did not respond
	ReasonSampleLimit   = "sample_limit"   // a node has more samples than one rehearsal compares
	ReasonOutdated      = "outdated"       // the configuration changed during the rehearsal
	ReasonUnaffected    = "unaffected"     // the change affects no channel or job
)
