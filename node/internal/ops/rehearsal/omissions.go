package rehearsal

import (
	"slices"
	"strings"

	"signalbox.internal/node/wire/rehearsalapi"
)

const reviewAdvice = "Review it in the plan, and verify it after applying."

// omissions has one entry for each source, reason and detail.
type omissions []rehearsalapi.Omission

// add counts an omission in its entry. Beyond maxOmissions, further entries are grouped by their reason alone.
func (list *omissions) add(o rehearsalapi.Omission) {
	same := func(other rehearsalapi.Omission) bool {
		return other.Source == o.Source && other.Reason == o.Reason && other.Detail == o.Detail
	}
	i := slices.IndexFunc(*list, same)
	if i < 0 && len(*list) >= maxOmissions {
		o = rehearsalapi.Omission{Reason: o.Reason, Count: o.Count}
		i = slices.IndexFunc(*list, same)
	}
	if i >= 0 {
		(*list)[i].Count += o.Count
		return
	}
	if o.Text == "" {
		o.Text = textOf(o.Reason, o.Detail)
	}
	*list = append(*list, o)
}

// textOf returns a reason as a sentence, with what to try.
func textOf(reason, detail string) string {
	cause, advice := explain(reason)
	if detail != "" {
		cause += " (" + detail + ")"
	}
	return strings.TrimSpace(cause + ". " + advice)
}

func explain(reason string) (cause, advice string) {
	const onTestCluster = "Try the change on a test cluster."
	text, known := map[string][2]string{
		rehearsalapi.ReasonSamplesOff:    {"The channel retains no samples", "Set messages.samples on it, and rehearse again after messages have arrived."},
		rehearsalapi.ReasonNoContent:     {"The channel stores no message content", "To retain samples, set messages.content to a value other than none."},
		rehearsalapi.ReasonNoSamples:     {"The channel has no samples yet", "Rehearse again after it has processed a message or file."},
		rehearsalapi.ReasonNewSource:     {"The change creates or enables this channel or job, so there is nothing to compare", "Send it a test message or run it after applying."},
		rehearsalapi.ReasonRemovedSource: {"The change deletes or disables this channel or job", "Check that it is no longer needed."},
		rehearsalapi.ReasonJob:           {"The job has no input to compare", "Run it on a test cluster."},
		rehearsalapi.ReasonRedacted:      {"A value was redacted from the sample", onTestCluster},
		rehearsalapi.ReasonTooLarge:      {"The sample or its result exceeds a size limit", "Try the change with a smaller input."},
		rehearsalapi.ReasonUnreadable:    {"The sample cannot be read", "Check the channel's connection, and rehearse again."},
		rehearsalapi.ReasonLanguage:      {"Python and Go services cannot run without effects", onTestCluster},
		rehearsalapi.ReasonWorkflow:      {"Workflows are not rehearsed", onTestCluster},
		rehearsalapi.ReasonConnection:    {"The code reads from a connection that the change creates or alters", "Apply the connection first, and then rehearse the rest."},
		rehearsalapi.ReasonReadsOff:      {"The code needs to read from a connection", "Rehearse with reads."},
		rehearsalapi.ReasonReadFailed:    {"A read failed or was throttled", "Check the connection, and rehearse again."},
		rehearsalapi.ReasonSecret:        {"The code needs the value of a secret, which a rehearsal does not provide", onTestCluster},
		rehearsalapi.ReasonOperation:     {"The code needs an operation that a rehearsal does not provide", onTestCluster},
		rehearsalapi.ReasonResponse:      {"A target needs the response to a write, which a rehearsal does not send", onTestCluster},
		rehearsalapi.ReasonOnlyRead:      {"Every sample only read data, so if the code skips messages that it has already processed, its writes were not compared", onTestCluster},
		rehearsalapi.ReasonRandom:        {"A field differs in each run, for example because the change draws other random values", reviewAdvice},
		rehearsalapi.ReasonFailsAlready:  {"The sample fails in both the current and the proposed version", "Check whether the data that it looks up still exists."},
		rehearsalapi.ReasonSetting:       {"The change alters further settings, and samples cannot show the effect", reviewAdvice},
		rehearsalapi.ReasonTimeLimit:     {"The time limit was reached", "Check the code for endless loops and slow reads, or retain fewer samples."},
		rehearsalapi.ReasonCanceled:      {"The rehearsal was canceled", "Start it again for a complete result."},
		rehearsalapi.ReasonNode:          {"A node did not rehearse its samples", "Rehearse again when all nodes are up and in rotation."},
		rehearsalapi.ReasonSampleLimit:   {"A node has more samples than one rehearsal compares", "Retain fewer samples, or split the change."},
		rehearsalapi.ReasonOutdated:      {"The configuration changed during the rehearsal", "Rehearse again."},
		rehearsalapi.ReasonUnaffected:    {"The change affects no channel or job, so there is nothing to rehearse", "Apply it without a rehearsal."},
	}[reason]
	if !known {
		return "The sample was not rehearsed: " + reason, onTestCluster
	}
	return text[0], text[1]
}

// nodeOmission is the omission for a node that did not rehearse all its samples. why continues "The node NAME".
func nodeOmission(node, why string) rehearsalapi.Omission {
	_, advice := explain(rehearsalapi.ReasonNode)
	return rehearsalapi.Omission{Reason: rehearsalapi.ReasonNode, Detail: node, Text: "The node " + node + " " + why + ". " + advice}
}
