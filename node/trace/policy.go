package trace

// Policy applies the settings of the message log while a message is being processed. One of a tracer's
// sinks may implement it. Its methods must be quick and must not call the exchange.
type Policy interface {
	// AddDeclaredKeys adds the business keys that a channel declares for a JSON input.
	AddDeclaredKeys(channel string, input []byte, to *Keys)
	// Redacts reports whether a channel's messages are stored without the values of fields with this name.
	Redacts(channel, name string) bool
	// Sample decides whether a message is stored if it succeeds. inherited is the decision for the
	// message that caused it.
	Sample(e *Exchange, inherited Sampling) Sampling
}

// Sampling says whether the message log stores the successful messages of a correlation ID. Its values
// are stored with queued messages.
type Sampling int8

// The sampling decisions.
const (
	Undecided  Sampling = 0
	SampledIn  Sampling = 1
	SampledOut Sampling = 2
)

// InheritSampling records the decision for the message that caused this one. It must precede [Exchange.Sampling].
func (e *Exchange) InheritSampling(s Sampling) {
	if e != nil {
		e.sampling = s
	}
}

// Sampling returns the sampling decision for the message. The first call decides.
func (e *Exchange) Sampling() Sampling {
	if e == nil {
		return Undecided
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.Details == nil {
		return Undecided
	}
	if e.policy != nil && !e.samplingDecided {
		e.sampling, e.samplingDecided = e.policy.Sample(e, e.sampling), true
	}
	return e.sampling
}
