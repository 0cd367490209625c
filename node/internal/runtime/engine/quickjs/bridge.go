package quickjs

import (
	"bytes"
	"errors"

	"modernc.org/quickjs"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/ordered"
)

// These are the functions through which scripts reach the node: see host.ts of the SDK.
// They have fixed types, since the engine calls those fastest.

// heldMark is what the script returns instead of a result that holdResult has taken.
const heldMark = "\x03"

// registerDirect defines the functions that exchange values instead of JSON text.
func (m *machine) registerDirect() error {
	return errors.Join(
		m.vm.RegisterFunc("__signalbox_direct", m.operateDirect, false),
		m.vm.RegisterFunc("__signalbox_result", m.holdResult, false),
	)
}

// operate runs an operation on its arguments as JSON. The result is JSON, or a fault behind faultMark.
func (m *machine) operate(op, args string) string {
	result, err := m.answer(op, []byte(args))
	if err != nil {
		return encodeFault(err)
	}
	return jsonText(result, m.digits.inspect(op, result))
}

// operateDirect runs an operation on its arguments as a value and returns what toScript does.
// If the codec declines the arguments, it runs nothing and returns undefined.
//
// The result type must be Value. The engine's wrapper would copy and leak a Value inside an any.
func (m *machine) operateDirect(op string, args quickjs.Value) quickjs.Value {
	text, ok := m.codec.Stringify(args)
	if !ok {
		return quickjs.UndefinedValue
	}
	result, err := m.answer(op, text)
	if err != nil {
		return m.text(encodeFault(err))
	}
	if list, ok := m.codec.ParseExact(result); ok { // its numbers need no inspection
		return list
	}
	return m.toScript(result, m.digits.inspect(op, result))
}

// holdResult serializes the result of the running call. It returns false if the script must do that.
func (m *machine) holdResult(result quickjs.Value) bool {
	if m.result != nil {
		return false
	}
	text, ok := m.codec.Stringify(result)
	if ok {
		m.result = text
	}
	return ok
}

// input is toScript for the input of a call. Most inputs need no separate pass for their depth and numbers.
func (m *machine) input(data []byte) (quickjs.Value, error) {
	if list, ok := m.codec.ParseExact(data); ok {
		return list, nil
	}
	found, err := ordered.Inspect(data, 0)
	if err != nil {
		return quickjs.UndefinedValue, err
	}
	if found.Styled {
		m.digits.keep("", data)
	}
	return m.toScript(data, found), nil
}

// toScript converts JSON to a value that the receiver owns: an array with the parsed value as its
// only element, or else text for the script to parse.
func (m *machine) toScript(data []byte, found ordered.Findings) quickjs.Value {
	if !found.Long {
		if list, ok := m.codec.Parse(data); ok {
			return list
		}
	}
	return m.text(jsonText(data, found))
}

// text returns a string that the receiver owns, or a number if the VM has no memory for it.
func (m *machine) text(s string) quickjs.Value {
	value, err := m.vm.NewString(s)
	if err != nil {
		return m.vm.NewInt(0)
	}
	return value
}

// query runs sql.one, or sql.query, of whose result the rows are enough. Its parameters, if any,
// are a value or JSON. If the codec declines the value, it runs nothing and returns undefined.
func (m *machine) query(one bool, connection, sql string, value quickjs.Value, text string) quickjs.Value {
	params := []byte(text)
	if !value.IsUndefined() {
		var ok bool
		if params, ok = m.codec.Stringify(value); !ok {
			return quickjs.UndefinedValue
		}
	}
	args := make([]byte, 0, len(connection)+len(sql)+len(params)+50)
	args = ordered.AppendText(append(args, `{"connection":`...), connection)
	args = ordered.AppendText(append(args, `,"sql":`...), sql)
	if len(params) > 0 {
		args = append(append(args, `,"params":`...), params...)
	}
	args = append(args, '}')
	op := "sql.query"
	if one {
		op = "sql.one"
	}
	result, err := m.settle(op, m.digits.out(args))
	if err != nil {
		return m.text(encodeFault(err))
	}
	if !one {
		result = rowsOf(result)
	}
	return m.toScript(result, m.digits.inspect(op, result))
}

// answer runs an operation, with the original digits of the numbers in its arguments.
func (m *machine) answer(op string, args []byte) ([]byte, error) {
	return m.dispatch(op, m.digits.arguments(op, args))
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
