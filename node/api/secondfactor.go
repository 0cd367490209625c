package api

import "signalbox.internal/node/api/base"

// SecondFactor is the status of an account's second factor.
type SecondFactor struct {
	Available     bool `json:"available" jsonschema:"the account signs in with a local password, so it can have a second factor"`
	Enrolled      bool `json:"enrolled" jsonschema:"signing in with the password also requires a code"`
	Required      bool `json:"required" jsonschema:"an administrator requires a second factor; without one, the account must enroll at its next sign-in"`
	RecoveryCodes int  `json:"recovery_codes" jsonschema:"number of unused recovery codes"`
}

// Enrollment is a proposed second factor. It takes effect when its ticket is returned with a valid code.
type Enrollment = base.Enrollment

// EnableSecondFactor completes an enrollment of the caller's account.
type EnableSecondFactor struct {
	Password    string `json:"password"`
	Ticket      string `json:"ticket" jsonschema:"ticket of the enrollment"`
	Code        string `json:"code" jsonschema:"code of the new key"`
	CurrentCode string `json:"current_code,omitempty" jsonschema:"code or recovery code of the second factor that is replaced, if any"`
}

// DisableSecondFactor removes the second factor of the caller's account.
type DisableSecondFactor struct {
	Password string `json:"password"`
	Code     string `json:"code" jsonschema:"code or recovery code"`
}

// RequireSecondFactor sets whether an account must have a second factor.
type RequireSecondFactor struct {
	Required bool `json:"required"`
}
