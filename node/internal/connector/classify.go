package connector

import (
	"errors"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/service"
)

// causeOfStep has the causes of errors about which only the step is known.
var causeOfStep = map[Step]string{
	StepDNS:        base.CauseDNSFailed,
	StepTCP:        base.CauseHostUnreachable,
	StepTLS:        base.CauseTLSFailed,
	StepLogin:      base.CauseLoginFailed,
	StepPermission: base.CausePermissionDenied,
}

// Classify returns the cause of a connection's error, or nil if it is not known. It adds what
// connectors report to [failure.Classify].
func Classify(err error) *base.Cause {
	failed, isService := errors.AsType[*service.Error](err)
	if isService && failed.Diagnosis != nil {
		return failed.Diagnosis
	}
	if IsLoginRejected(err) {
		return base.NewCause(base.CauseCredentialsRejected)
	}
	step := StepOf(err)
	if step == StepSettings {
		return nil
	}
	if cause := failure.Classify(err); cause != nil {
		return cause
	}
	if isService && failed.Code == service.CodeTimeout {
		return base.NewCause(base.CauseNoResponse)
	}
	if code := causeOfStep[step]; code != "" {
		return base.NewCause(code)
	}
	return nil
}

// StepOf returns the step at which connecting failed, or "" if err names none.
func StepOf(err error) Step {
	if failed, ok := errors.AsType[*StepError](err); ok {
		return failed.Step
	}
	failed, ok := errors.AsType[*service.Error](err)
	if !ok {
		return ""
	}
	details, _ := failed.Details.(map[string]any)
	if step, ok := details["step"].(string); ok {
		return Step(step)
	}
	if failed.Code == service.CodeNotAllow {
		return StepTCP
	}
	return ""
}
