package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

// builtIn has one rule for each condition. A rule's name is its condition with hyphens.
func builtIn() []alertapi.AlertRule {
	const warning, critical = healthapi.HealthWarning, healthapi.HealthCritical
	all := []alertapi.AlertRule{
		{Condition: healthapi.ConditionODB, Severity: critical, ForSeconds: 30},
		{Condition: healthapi.ConditionNodeDown, Severity: critical, ForSeconds: 30},
		{Condition: healthapi.ConditionRedis, Severity: critical, ForSeconds: 60},
		{Condition: healthapi.ConditionConnectionDown, Severity: critical, ForSeconds: 30},
		{Condition: healthapi.ConditionCredentialsRejected, Severity: critical, ForSeconds: 60},
		{Condition: healthapi.ConditionChannelDown, Severity: critical, ForSeconds: 60},
		{Condition: healthapi.ConditionErrorRate, Severity: critical, ForSeconds: 60, Threshold: 5, Unit: "percent"},
		{Condition: healthapi.ConditionPaused, Severity: warning, ForSeconds: 3600},
		{Condition: healthapi.ConditionSignInReused, Severity: warning},
		{Condition: healthapi.ConditionLatency, Severity: warning, ForSeconds: 600, Threshold: 5, Unit: "seconds"},
		{Condition: healthapi.ConditionRejectedRequests, Severity: warning, ForSeconds: 600, Threshold: 50, Unit: "percent"},
		{Condition: healthapi.ConditionConnectionMissing, Severity: warning, ForSeconds: 300},
		{Condition: healthapi.ConditionInactive, Severity: warning, ForSeconds: 60},
		{Condition: healthapi.ConditionJobFailed, Severity: warning},
		{Condition: healthapi.ConditionJobLate, Severity: warning, Threshold: 300, Unit: "seconds"},
		{Condition: healthapi.ConditionUnresolved, Severity: warning, ForSeconds: 300, Threshold: 1, Unit: "messages"},
		{Condition: healthapi.ConditionUnknownOutcome, Severity: warning},
		{Condition: healthapi.ConditionWorkflowParked, Severity: warning},
		{Condition: ConditionWorkflowFailed, Severity: warning, Threshold: 1, Unit: "runs"},
		{Condition: healthapi.ConditionWorkflowOverdue, Severity: warning, ForSeconds: 60},
		{Condition: healthapi.ConditionWorkflowPaused, Severity: warning, ForSeconds: 300},
		{Condition: healthapi.ConditionInputChanged, Severity: warning},
		{Condition: healthapi.ConditionDecisionNeeded, Severity: warning, ForSeconds: 300},
		{Condition: ConditionRememberedKeys, Severity: warning, Threshold: 75, Unit: "percent"},
		{Condition: healthapi.ConditionMessagesLost, Severity: warning},
		{Condition: healthapi.ConditionReadingsLost, Severity: warning},
		{Condition: healthapi.ConditionReadingsDegraded, Severity: warning, ForSeconds: 60},
		{Condition: healthapi.ConditionBacklog, Severity: warning, ForSeconds: 300, Threshold: 1000, Unit: "messages"},
		{Condition: healthapi.ConditionChannelSilent, Severity: warning},
		{Condition: healthapi.ConditionDisk, Severity: warning, ForSeconds: 60, Threshold: 90, Unit: "percent"},
		{Condition: healthapi.ConditionCertificate, Severity: warning, Threshold: 14, Unit: "days"},
		{Condition: ConditionCertificateRenewal, Severity: warning, ForSeconds: 300},
		{Condition: ConditionNotifierFailed, Severity: warning, ForSeconds: 300},
		{Condition: healthapi.ConditionBackupFailed, Severity: warning},
		{Condition: healthapi.ConditionUpgradeFailed, Severity: warning},
		{Condition: healthapi.ConditionBackupAge, Severity: warning, Threshold: 7, Unit: "days"},
		{Condition: ConditionBackupLocal, Severity: warning, NoAlert: true},
		{Condition: healthapi.ConditionNodeDrained, Severity: warning, NoAlert: true},
	}
	for i := range all {
		all[i].Name, all[i].BuiltIn = strings.ReplaceAll(all[i].Condition, "_", "-"), true
	}
	return all
}

// Rules returns the effective rules of a configuration, including disabled ones: the built-in
// rules or the definitions that replace them, then the other definitions by name.
func Rules(snap *odb.Snapshot) []alertapi.AlertRule {
	defaults := builtIn()
	all := slices.Clone(defaults)
	if snap == nil {
		return all
	}
	for _, d := range odb.Each[*odb.AlertSpec](snap) {
		r := alertapi.AlertRule{
			Name: d.Name, Condition: d.S.Condition, Severity: d.S.Severity, ForSeconds: d.S.For.Std().Seconds(),
			Objects: d.S.Objects, NoAlert: !d.S.Notify, Disabled: !d.S.Enabled, Defined: true,
		}
		if i := slices.IndexFunc(defaults, func(b alertapi.AlertRule) bool { return b.Condition == r.Condition }); i >= 0 {
			r.Threshold, r.Unit = cmp.Or(d.S.Threshold, defaults[i].Threshold), defaults[i].Unit
		}
		if i := slices.IndexFunc(defaults, func(b alertapi.AlertRule) bool { return b.Name == r.Name }); i >= 0 {
			r.BuiltIn = true
			all[i] = r
		} else {
			all = append(all, r)
		}
	}
	return all
}

// CheckRulePattern returns an error that lists the rules if a pattern, with or without a leading !,
// matches none of them. added names further rules that are about to be defined.
func CheckRulePattern(pattern string, snap *odb.Snapshot, added ...string) error {
	const listed = 50
	var names []string
	for _, r := range Rules(snap) {
		names = append(names, r.Name)
	}
	names = slices.Compact(slices.Sorted(slices.Values(append(names, added...))))
	if slices.ContainsFunc(names, func(name string) bool { return matchOne(strings.TrimPrefix(pattern, "!"), name) }) {
		return nil
	}
	if len(names) > listed {
		names = append(names[:listed], "… (see signalbox alerts rules)")
	}
	return fmt.Errorf("%.100q matches no alert rule; the rules are %s", pattern, strings.Join(names, ", "))
}

// ruleSet holds the enabled rules by condition.
type ruleSet map[string][]alertapi.AlertRule

func enabledRules(snap *odb.Snapshot) ruleSet {
	set := ruleSet{}
	for _, r := range Rules(snap) {
		if !r.Disabled {
			set[r.Condition] = append(set[r.Condition], r)
		}
	}
	return set
}

// reports tells whether any rule makes a finding of an observation.
func (s ruleSet) reports(o observation) bool {
	return slices.ContainsFunc(s[o.Condition], o.violates)
}

// observation is a fact about one object, before rules are applied.
type observation struct {
	healthapi.Finding // without the fields that a rule sets; Since is zero if the source has no time

	always    bool // it holds regardless of the threshold
	minor     bool // it is at most a warning
	critical  bool // it is critical, whatever the rule's severity
	explained bool // another finding is its cause
	transient bool // a node's restart can cause it briefly
	// crossed returns when the value reached a threshold. It replaces Since for values that follow the clock.
	crossed func(threshold float64) time.Time
}

func observe(condition, kind, name, message string) observation {
	return observation{Finding: healthapi.Finding{Condition: condition, Kind: kind, Name: name, Message: message}}
}

func (o observation) violates(r alertapi.AlertRule) bool {
	reached := o.Value >= r.Threshold
	if o.Condition == healthapi.ConditionCertificate {
		reached = o.Value <= r.Threshold
	}
	return (o.always || reached) && Matches(r.Objects, o.Name)
}

// under returns the finding that a rule makes of an observation.
func (o observation) under(r alertapi.AlertRule) healthapi.Finding {
	f := o.Finding
	f.Rule, f.Severity, f.ForSeconds, f.NoAlert = r.Name, r.Severity, r.ForSeconds, f.NoAlert || r.NoAlert
	if o.minor {
		f.Severity = healthapi.HealthWarning
	}
	if o.critical {
		f.Severity = healthapi.HealthCritical
	}
	if o.crossed != nil {
		f.Since = o.crossed(r.Threshold)
	}
	return f
}

// Matches reports whether a list of patterns selects a name. In a pattern, * matches any text and
// a leading ! excludes. A list without including patterns selects every name that is not excluded.
func Matches(patterns []string, name string) bool {
	restricted, included := false, false
	for _, p := range patterns {
		if rest, excludes := strings.CutPrefix(p, "!"); !excludes {
			restricted, included = true, included || matchOne(p, name)
		} else if matchOne(rest, name) {
			return false
		}
	}
	return included || !restricted
}

func matchOne(pattern, name string) bool {
	prefix, pattern, wild := strings.Cut(pattern, "*")
	name, ok := strings.CutPrefix(name, prefix)
	if !wild || !ok {
		return ok && name == ""
	}
	for {
		part, rest, more := strings.Cut(pattern, "*")
		if !more {
			return strings.HasSuffix(name, part)
		}
		if _, name, ok = strings.Cut(name, part); !ok {
			return false
		}
		pattern = rest
	}
}
