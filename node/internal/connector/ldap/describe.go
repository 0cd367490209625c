package ldap

import "signalbox.internal/node/internal/connector"

// Request is what a fake needs to know about a call. Parameters have been inserted.
type Request struct{ DN, To, Filter, Password string }

// Describe returns the request of decoded arguments.
func Describe(args connector.Arguments) Request {
	switch a := args.(type) {
	case *searchArgs:
		return Request{Filter: a.request.Filter}
	case *dirSyncArgs:
		return Request{Filter: a.request.Filter}
	case *authenticateArgs:
		return Request{DN: a.DN, Filter: a.Filter, Password: a.Password}
	case *renameArgs:
		return Request{DN: a.DN, To: a.To}
	case interface{ target() string }:
		return Request{DN: a.target()}
	}
	return Request{}
}

func (a *entryArgs) target() string { return a.DN }
