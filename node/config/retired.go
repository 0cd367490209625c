package config

// retiredKey is a setting that has no effect. Stored files and service units can still have it.
const retiredKey = "encrypt_requests"

// ignoreRetired sets [Config.Warning] if the file, the environment or a flag has [retiredKey].
func (l *loader) ignoreRetired() {
	o := l.load(setting{key: retiredKey, def: "true", field: func(*Config) value { return boolValue{new(bool)} }})
	if o.From != "default" {
		l.cfg.Warning = o.Where + ": " + retiredKey + " is ignored, because requests between nodes are always encrypted; remove the setting"
	}
}
