package feature

import (
	"regexp"

	"signalbox.internal/odb"
)

// modbusBitsAndStrings is one of the [capabilities].
const modbusBitsAndStrings = "a Modbus register of type bit or string"

var bitOrStringRegister = regexp.MustCompile(`"(holding|input):\d+:(bit|string)`)

// usesModbusBitsOrStrings also checks variables, because a register can be bound to one.
func usesModbusBitsOrStrings(c odb.Change) bool {
	return (c.Kind == "channel" || c.Kind == odb.KindVariable) && bitOrStringRegister.Match(c.Spec)
}
