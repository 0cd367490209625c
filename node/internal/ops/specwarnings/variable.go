package specwarnings

import (
	"encoding/json"
	"strings"
)

// variableWarnings reports the prefix that encrypts a header's value, but not a variable's.
func variableWarnings(name string, spec json.RawMessage) []string {
	var fields struct{ Value json.RawMessage }
	if json.Unmarshal(spec, &fields) != nil || !strings.Contains(string(fields.Value), `"secret:`) {
		return nil
	}
	return []string{"variable " + name + `: the prefix "secret:" does not encrypt a variable, and every role can read it; use a definition of the kind secret`}
}
