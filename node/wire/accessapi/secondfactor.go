package accessapi

// SecondFactor is the status of an account's second factor.
type SecondFactor struct {
	Available     bool `json:"available" jsonschema:"the account signs in with a local password, so it can have a second factor"`
	Enrolled      bool `json:"enrolled" jsonschema:"signing in with the password also requires a code"`
	Required      bool `json:"required" jsonschema:"an administrator requires a second factor; without one, the account must enroll at its next sign-in"`
	RecoveryCodes int  `json:"recovery_codes" jsonschema:"number of unused recovery codes"`
}

// RequireSecondFactor sets whether an account must have a second factor.
type RequireSecondFactor struct {
	Required bool `json:"required"`
}
