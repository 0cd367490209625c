package feature

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/odb"
	"signalbox.internal/odb/keypair"
)

// The names of the [capabilities]: features that no field of a definition represents. Their values
// identify them across releases and must never change. Each value completes the sentence "the
// change uses …".
const (
	largeChangeSet = "more than 100,000 changes at once"
	repairedPEM    = "a PKCS#7 bundle or irregular PEM formatting"
	negativeSerial = "a certificate with a negative serial number"
	largeWSDL      = "a WSDL larger than 2 MiB"
	hl7Batches     = "file.batch with body=hl7"

	// SafeDefaults is support for everything that is new in release 1.1.
	SafeDefaults = "a feature of Signalbox 1.1"

	// DurableMessages is support for storing queues, dead letters and cursors in the ODB.
	DurableMessages = "durable messages"
	// MovedMessages is support for moving stored messages from one queue to another.
	MovedMessages = "moving stored messages"
	// StoredPositions is support for remembering in the ODB what a broker can forget about a channel.
	StoredPositions = "stored broker positions"
	// Origins is support for recording what a promotion sent, in the transaction of its revision.
	Origins = "the record of promotions"
	// TimeSteps is support for stepping the time of a replicated ODB together with its deadlines.
	TimeSteps = "a correction of the ODB's time"
	// Outcomes is support for describing, retaining and settling the records of idempotent operations.
	Outcomes = "the settling of outcomes"
	// MergedIDs is support for importing the deduplication IDs of a superseded replica.
	MergedIDs = "the import of deduplication IDs"
	// Workflows is support for storing and executing the runs of workflows.
	Workflows = "workflows"
	// WorkflowRepair is support for runs that an operator has rerun, closed, extended or moved to another workflow.
	WorkflowRepair = "the repair of workflow runs"
	// WorkflowPatterns is support for waits for a person, declared signals, child workflows and waits until a date.
	WorkflowPatterns = "approvals, declared signals and child workflows"
	// EncryptedOutcomes is support for encrypted business keys and values in the records of unknown outcomes.
	EncryptedOutcomes = "encrypted content in unknown outcomes"
	// MailOutcomes is support for the records of mails among the unknown outcomes.
	MailOutcomes = "the outcomes of mails"
	// ReplicaComparison is support for comparing and repairing the replicas of a replicated ODB.
	ReplicaComparison = "the comparison of replicas"
	// RequestIDs is support for identifying a request by something other than its correlation ID.
	RequestIDs = "the identity of requests"
	// WrittenKeys is support for recording the keys that an integration writes, with which a resend finds outdated records.
	WrittenKeys = "the record of written keys"
	// supportRole is support for accounts and tokens with the role [odb.Support].
	supportRole = "the role support"
	// secondFactor is support for accounts with a second factor.
	secondFactor = "a second factor"
	// zatoServices is support for the compiled-in services whose names start with "zato.".
	zatoServices = "Zato's built-in services"
	// scheduledMute is support for mutes that start later.
	scheduledMute = "a scheduled mute"
	// integrations is support for code that imports @signalbox/sdk/integration.
	integrations = "the integration builder"
	// listedOrder is support for integrations that write their targets in the order of the list.
	listedOrder = "order: listed"
	// builderLevelTwo is support for integrations with sdkLevel 2, such as those with memory, a mirror or an HL7 target.
	builderLevelTwo = "newer settings of the integration builder"
)

// capabilities lists the features that cannot be derived from the fields of definitions.
var capabilities = []string{
	largeChangeSet,
	repairedPEM,
	negativeSerial,
	largeWSDL,
	modbusBitsAndStrings,
	hl7Batches,
	DurableMessages,
	MovedMessages,
	StoredPositions,
	Origins,
	TimeSteps,
	Outcomes,
	MergedIDs,
	Workflows,
	WorkflowRepair,
	WorkflowPatterns,
	EncryptedOutcomes,
	MailOutcomes,
	RequestIDs,
	WrittenKeys,
	ReplicaComparison,
	supportRole,
	secondFactor,
	scheduledMute,
	integrations,
	listedOrder,
	builderLevelTwo,
	zatoServices,
	SafeDefaults,
}

// baselineText lists, one per line, the features of the releases that predate [Announce]. It never
// changes.
//
//go:embed baseline.txt
var baselineText string

// baseline returns the set of features that every release supports.
var baseline = sync.OnceValue(func() map[string]bool {
	set := map[string]bool{}
	for line := range strings.Lines(baselineText) {
		set[strings.TrimSpace(line)] = true
	}
	return set
})

// supportedFeatures returns the sorted features that this binary supports in addition to the
// [baseline].
var supportedFeatures = sync.OnceValue(func() []string {
	all := slices.Clone(capabilities)
	for _, kind := range odb.Kinds() {
		all = append(all, kindFeatures(kind.Name, odb.Fields(kind.New()))...)
		all = append(all, fieldFeatures(kind.Name+" field ", odb.RetiredFields(kind.New()))...)
	}
	slices.Sort(all)
	return slices.DeleteFunc(all, func(name string) bool { return baseline()[name] })
})

// kindFeatures returns every feature that a definition of a kind can use.
func kindFeatures(kind string, fields []odb.Field) []string {
	return append(fieldFeatures(kind+" field ", fields), "kind "+kind)
}

// fieldFeatures returns the feature names, each starting with prefix, for fields, their enumerated
// values and their nested fields.
func fieldFeatures(prefix string, fields []odb.Field) (all []string) {
	for _, f := range fields {
		name := prefix + f.Name
		if f.WhenField == "" {
			all = append(all, name)
		}
		for _, choice := range f.WhenIn {
			all = append(all, name+" with "+f.WhenField+"="+choice)
		}
		for _, value := range f.Enum {
			all = append(all, name+"="+value)
		}
		if f.Item != nil {
			f = *f.Item
		}
		all = append(all, fieldFeatures(name+".", f.Fields)...)
	}
	return all
}

// usage records which features a change uses, except those in the [baseline]. It maps each feature name to the
// first definition that uses the feature.
type usage map[string]string

// featuresUsedBy returns the non-baseline features that the given changes use. It inspects the JSON
// specs exactly as they will be sent, because each replica decodes them itself. Malformed specs are
// left for the ODB to reject.
func featuresUsedBy(changes []odb.Change) usage {
	used := usage{}
	if len(changes) > 100_000 {
		used[largeChangeSet] = "the change"
	}
	for _, c := range changes {
		kind, known := odb.KindNamed(c.Kind)
		if !known {
			continue
		}
		var spec map[string]any
		_ = json.Unmarshal(c.Spec, &spec) // a delete has no spec
		used.add("kind "+c.Kind, c.Key())
		if c.Kind == "service" && spec["engine"] == "go" && strings.HasPrefix(c.Name, "zato.") {
			used.add(zatoServices, c.Key())
		}
		if len(odb.Bindings(c.Kind, c.Spec)) > 0 {
			used.add("kind "+odb.KindVariable, c.Key())
		}
		if usesModbusBitsOrStrings(c) {
			used.add(modbusBitsAndStrings, c.Key())
		}
		if file, _ := spec["file"].(map[string]any); spec["body"] == "hl7" && file["batch"] != nil && file["batch"] != 0.0 {
			used.add(hl7Batches, c.Key())
		}
		if audience, _ := spec["audience"].([]any); slices.Contains(audience, any(odb.AnyAudience)) {
			used.add(SafeDefaults, c.Key())
		}
		if wsdlSize(spec) > 2<<20 {
			used.add(largeWSDL, c.Key())
		}
		used.addObject(c.Kind+" field ", odb.Fields(kind.New()), spec, c.Key())
	}
	return used
}

// wsdlSize returns the size of a connection's or channel's WSDL with its imports.
func wsdlSize(spec map[string]any) int {
	soap, _ := spec["soap"].(map[string]any)
	text, _ := soap["wsdl"].(string)
	imports, _ := soap["imports"].([]any)
	size := len(text)
	for _, item := range imports {
		document, _ := item.(map[string]any)
		text, _ = document["content"].(string)
		size += len(text)
	}
	return size
}

// add records that the definition usedBy uses a feature, unless the feature is in the baseline or
// is already recorded.
func (u usage) add(name, usedBy string) {
	if !baseline()[name] && u[name] == "" {
		u[name] = usedBy
	}
}

// addObject records the features that the fields of a JSON object use.
func (u usage) addObject(prefix string, fields []odb.Field, object map[string]any, usedBy string) {
	for _, f := range fields {
		value, given := object[f.Name]
		if !given {
			continue
		}
		name := prefix + f.Name
		if f.WhenField == "" {
			u.add(name, usedBy)
		} else if choice := valueOrDefault(f.WhenField, fields, object); slices.Contains(f.WhenIn, choice) {
			u.add(name+" with "+f.WhenField+"="+choice, usedBy)
		} else if object[f.WhenOr] == true { // releases announce no such combination, so any other shows that they know the field
			u.add(name+" with "+f.WhenField+"="+f.WhenIn[0], usedBy)
		}
		if f.Was != "" && fmt.Sprint(value) == f.Was { // the previous release would omit it as its default
			u.add(SafeDefaults, usedBy)
		}
		u.addValue(name, f, value, usedBy)
	}
}

// valueOrDefault returns the string value of the named field in object, or else the field's
// default.
func valueOrDefault(name string, fields []odb.Field, object map[string]any) string {
	if value, ok := object[name].(string); ok {
		return value
	}
	return fields[slices.IndexFunc(fields, func(f odb.Field) bool { return f.Name == name })].Default
}

// addValue records the features that one field's JSON value uses, including nested values.
func (u usage) addValue(name string, f odb.Field, value any, usedBy string) {
	if entries, ok := value.(map[string]any); ok && f.Type == odb.TypeMap && f.Item != nil {
		for _, entry := range entries {
			u.addValue(name, *f.Item, entry, usedBy)
		}
		return
	}
	if f.Item != nil {
		f = *f.Item
	}
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			u.addValue(name, f, item, usedBy)
		}
	case map[string]any:
		u.addObject(name+".", f.Fields, value, usedBy)
	case string:
		if slices.Contains(f.Enum, value) {
			u.add(name+"="+value, usedBy)
		}
		if f.Multiline && f.Name != "description" && strings.Contains(value, "-----BEGIN ") {
			u.addCertificates(value, usedBy)
		}
	}
}

// addCertificates records the features that the certificates in PEM text require.
func (u usage) addCertificates(text, usedBy string) {
	if keypair.Repair(text) != text {
		u.add(repairedPEM, usedBy)
	}
	found, _ := keypair.Read([]byte(text)) //nolint:errcheck // unreadable text uses no feature
	for _, cert := range found.Certificates {
		if cert.SerialNumber.Sign() < 0 {
			u.add(negativeSerial, usedBy)
		}
	}
}

// names returns the sorted names of the used features.
func (u usage) names() []string { return slices.Sorted(maps.Keys(u)) }
