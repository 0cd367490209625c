package sdk

// Statement is one SQL statement with named parameters (:name). A parameter that is
// a text of RFC 3339 is the same instant in every column for times.
type Statement struct {
	SQL    string         `json:"sql"`
	Params map[string]any `json:"params,omitempty"`
}

// Row is one row of a query by column name. Numbers beyond 2^53, decimals and
// times are texts, and so are the JSON columns of MariaDB.
type Row map[string]any

// SQLQuery returns the rows of a query on the outgoing SQL connection of that name.
func (c *Ctx) SQLQuery(connection, sql string, params map[string]any) ([]Row, error) {
	var out struct {
		Rows []Row `json:"rows"`
	}
	err := c.Host("sql.query", map[string]any{"connection": connection, "sql": sql, "params": params}, &out)
	return out.Rows, err
}

// SQLExec runs a statement and returns the number of rows that it changed.
func (c *Ctx) SQLExec(connection, sql string, params map[string]any) (int64, error) {
	var out struct {
		Affected int64 `json:"affected"`
	}
	err := c.Host("sql.exec", map[string]any{"connection": connection, "sql": sql, "params": params}, &out)
	return out.Affected, err
}

// SQLTransaction runs statements as one transaction: all or none.
func (c *Ctx) SQLTransaction(connection string, statements ...Statement) error {
	return c.Host("sql.transaction", map[string]any{"connection": connection, "statements": statements}, nil)
}
