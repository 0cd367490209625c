package sqldb

// SchemaVersion returns the schema to which this binary migrates a database. It rejects newer ones.
func SchemaVersion() int { return len(steps()) }
