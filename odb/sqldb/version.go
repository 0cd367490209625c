package sqldb

// SchemaVersion returns the schema to which this binary migrates every database that it opens.
func SchemaVersion() int { return len(steps()) }

// MaxSchemaVersion returns the newest schema that this binary supports. A database reaches it
// when it stores its first workflow run.
func MaxSchemaVersion() int { return max(SchemaVersion(), workflowSchema) }
