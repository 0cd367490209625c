package outcomes

import "strings"

// The functions of this file recognize errors that earlier releases have stored only as text. Do not add any.

// statesLostOperation reports whether an error concerns the interrupted ctx.once operation with a key.
func statesLostOperation(text, key string) bool {
	return strings.Contains(text, "the operation "+key+" started on ")
}

// statesUnconfirmedWrite reports whether an error concerns an unconfirmed device write.
func statesUnconfirmedWrite(text string) bool {
	return strings.Contains(text, "may have executed the write")
}
