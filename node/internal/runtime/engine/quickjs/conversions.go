package quickjs

import (
	"errors"
	"math"
	"net/http"

	"modernc.org/quickjs"

	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
)

// maxConversions is how many functions the engine can distinguish by number. It also bounds their memory.
const maxConversions = math.MaxUint16

// conversions has the functions of package convert that the script of one machine uses: see convertnative.ts of the SDK.
// They have no effect, so they need no host, and are the same in a call, a preview and a test.
type conversions struct {
	numbers   map[string]int // by spec
	functions []convert.Function
}

// find returns the function for a spec. Its number is negative if there are too many to retain it.
func (c *conversions) find(spec string) (function convert.Function, number int, err error) {
	if known, ok := c.numbers[spec]; ok {
		return c.functions[known], known, nil
	}
	function, err = convert.New(spec)
	if err != nil || len(c.functions) == maxConversions {
		return function, -1, err
	}
	if c.numbers == nil {
		c.numbers = map[string]int{}
	}
	number = len(c.functions)
	c.numbers[spec], c.functions = number, append(c.functions, function)
	return function, number, nil
}

// bindConversion returns a native function for a spec, or else general.
func (m *machine) bindConversion(spec string, arity int, general quickjs.Value) quickjs.Value {
	function, number, err := m.conversions.find(spec)
	if err != nil || number < 0 {
		return general.Dup()
	}
	return m.codec.Conversion(uint16(number), function, arity, general)
}

// call runs a function on JSON, and returns JSON or a fault.
func (c *conversions) call(spec, args string) string {
	function, _, err := c.find(spec)
	if err != nil {
		return encodeFault(service.Errorf(http.StatusInternalServerError, service.CodeArguments, "%v", err))
	}
	result, err := function.CallJSON(args)
	if e, ok := errors.AsType[*library.Error](err); ok {
		err = &service.Error{Code: e.Code, Message: e.Message, Details: e.Details, Status: http.StatusInternalServerError}
	}
	if err != nil {
		return encodeFault(err)
	}
	return longMark + result
}
