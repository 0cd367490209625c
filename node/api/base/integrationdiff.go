package base

// IntegrationDiff describes how two versions of an integration differ, in the terms of its editor.
type IntegrationDiff struct {
	Parts []IntegrationPartChange `json:"parts" jsonschema:"the source, the steps, the targets and the settings, in this order; only those that differ"`
	// ManualCode is true if Parts does not explain every difference, so the files must be reviewed.
	ManualCode bool `json:"manual_code,omitempty" jsonschema:"code that was not generated differs too"`
}

// IntegrationPartChange is one source, step or target that differs.
type IntegrationPartChange struct {
	Part     string                     `json:"part" jsonschema:"source, step, target or settings"`
	Op       string                     `json:"op" jsonschema:"create, update, delete, or move if only its position differs"`
	Name     string                     `json:"name,omitempty"`
	Type     string                     `json:"type,omitempty" jsonschema:"such as file or schedule for a source, lookup for a step, or sql for a target"`
	Moved    bool                       `json:"moved,omitempty" jsonschema:"its position among the steps or targets differs"`
	Settings []IntegrationSettingChange `json:"settings,omitempty" jsonschema:"what an update changes"`
}

// IntegrationSettingChange is one setting or field of a part that differs.
type IntegrationSettingChange struct {
	Setting string `json:"setting" jsonschema:"its path in the part, such as sql.table"`
	Field   string `json:"field,omitempty" jsonschema:"the name of the field, if the setting is a list of fields"`
	Op      string `json:"op" jsonschema:"create, update or delete"`
	Before  string `json:"before,omitempty" jsonschema:"absent unless the value is short and simple"`
	After   string `json:"after,omitempty" jsonschema:"likewise"`
}
