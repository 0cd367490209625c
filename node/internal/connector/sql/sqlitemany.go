package sql

import "context"

// sqliteMany runs one prepared statement for all rows, without package sql. Statements with many
// rows are no faster in SQLite.
func sqliteMany(ctx context.Context, on execer, b bound, rows paramRows) (affected int64, err error) {
	conn, ok := on.(sqliteConn)
	if !ok {
		return 0, errUnknownConn
	}
	if rows.count == 0 {
		return 0, nil
	}
	err = conn.Raw(func(inner any) error {
		session, ok := inner.(*sqliteSession)
		if !ok {
			return errUnknownConn
		}
		affected, err = session.execRows(ctx, b, rows)
		return err
	})
	if !sqliteCounts(b.keyword) {
		return 0, err
	}
	return affected, err
}

func (c *sqliteSession) execRows(ctx context.Context, b bound, rows paramRows) (affected int64, err error) {
	s, end, err := c.begin(ctx, b.text, nil)
	if err != nil {
		return 0, &rowError{0, err}
	}
	raw := c.Raw()
	for i := range rows.count {
		raw.SetLastInsertRowID(0)
		if err := s.execRow(rows.row(i)); err != nil {
			_ = end() // it returns the same error
			return 0, &rowError{i, err}
		}
		affected += b.count(raw.Changes())
	}
	return affected, end()
}

func (s *sqliteStmt) execRow(row []any) error {
	for i, value := range row {
		value, err := bindSQLite(value)
		if err != nil {
			return err
		}
		if err := bindTo(s.Stmt, i+1, value); err != nil {
			return err
		}
	}
	return s.Exec()
}
