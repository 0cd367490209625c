package quickjs

import (
	"bytes"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/ordered"
)

// These are the functions through which scripts reach the node: see host.ts of the SDK.
// They have fixed types, since the engine calls those fastest.

// operate runs an operation on its arguments as JSON. The result is JSON, or a fault behind faultMark.
func (m *machine) operate(op, args string) string {
	return m.answer(op, []byte(args), nil)
}

// query runs sql.one, or sql.query, of whose result the rows are enough; the JSON of its
// parameters is empty when it has none.
func (m *machine) query(one bool, connection, sql, params string) string {
	args := make([]byte, 0, len(connection)+len(sql)+len(params)+50)
	args = ordered.AppendText(append(args, `{"connection":`...), connection)
	args = ordered.AppendText(append(args, `,"sql":`...), sql)
	if params != "" {
		args = append(append(args, `,"params":`...), params...)
	}
	args = append(args, '}')
	if one {
		return m.answer("sql.one", args, nil)
	}
	return m.answer("sql.query", args, rowsOf)
}

// answer runs an operation, and makes text for the script of its result, or of the part that
// is wanted.
func (m *machine) answer(op string, args []byte, wanted func(result []byte) []byte) string {
	result, err := m.settle(op, m.digits.out(args))
	if err != nil {
		return encodeFault(err)
	}
	if wanted != nil {
		result = wanted(result)
	}
	found, _ := ordered.Inspect(result, len(result)+1) //nolint:errcheck // nothing is nested deeper than it is long
	return m.digits.in(op, result, found)
}

// rowsOf takes the rows, the last field, out of the result of sql.query. A column's name
// cannot be taken for them, since JSON writes its quotes with a backslash.
func rowsOf(result []byte) []byte {
	_, rows, _ := bytes.Cut(result, []byte(`"rows":`))
	return bytes.TrimSuffix(rows, []byte("}"))
}

// calculate is [library.Calculate]; scale comes as the script has it.
func calculate(op, a, b string, scale any) string {
	places, whole := scale.(int)
	if !whole {
		return ""
	}
	result, _ := library.Calculate(op, a, b, places)
	return result
}
