package alertapi

// AlertRule is an effective rule: a built-in one, or an alert definition.
type AlertRule struct {
	Name       string   `json:"name"`
	Condition  string   `json:"condition"`
	Severity   string   `json:"severity" jsonschema:"warning or critical"`
	Threshold  float64  `json:"threshold,omitempty"`
	Unit       string   `json:"unit,omitempty" jsonschema:"unit of the threshold: percent, messages, days or seconds; absent if the condition has no threshold"`
	ForSeconds float64  `json:"for_seconds" jsonschema:"how long the condition must hold before an alert fires"`
	Objects    []string `json:"objects,omitempty" jsonschema:"name patterns that the rule is limited to"`
	NoAlert    bool     `json:"no_alert,omitempty" jsonschema:"findings are shown but never fire an alert"`
	Disabled   bool     `json:"disabled,omitempty"`
	BuiltIn    bool     `json:"built_in,omitempty" jsonschema:"a built-in rule has this name"`
	Defined    bool     `json:"defined,omitempty" jsonschema:"an alert definition has this name; it replaces a built-in rule of the same name"`
}

// AlertRules lists the effective rules: the built-in ones first, then the others by name.
type AlertRules struct {
	Items []AlertRule `json:"items"`
}
