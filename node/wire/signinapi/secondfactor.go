package signinapi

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
