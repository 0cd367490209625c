// Package formula recognizes the script functions that the node can evaluate for a whole batch of records.
//
// A formula is an arrow function with one parameter, the record. It only reads fields and constants, calls functions,
// decides between values, and builds objects and lists. The generator of integrations writes filters, computed values
// and mappings in this form. The package reads the form that the bundler prints, and declines everything else.
package formula

// Kind is the type of a [Node].
type Kind uint8

// The kinds, with the meaning of their parts.
const (
	Undefined Kind = iota
	Null
	Text     // the string Name
	Record   // the function's parameter
	Variable // Name, from outside the function
	Member   // the property Name of the only part
	Index    // the property of the first part that the second one, a variable, names
	Call     // the first part, called with the others
	Not      // of the only part
	And      // of two parts, as in JavaScript
	Or       // of two parts, as in JavaScript
	Coalesce // of two parts, as ?? in JavaScript
	If       // a condition, and the values if it is true and false
	Sequence // the second part, after the first has been evaluated
	List     // of the parts
	Object   // of the parts, under Keys
)

// Node is an expression.
type Node struct {
	Kind  Kind
	Name  string
	Keys  []string
	Parts []Node
}
