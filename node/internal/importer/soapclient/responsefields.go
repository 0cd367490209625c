package soapclient

import (
	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/wire/generatorapi"
)

// ResponseFields lists up to 300 scalar values of an operation's response, without the most deeply nested optional ones.
// It returns none if the WSDL is invalid, or does not describe any.
func ResponseFields(in generatorapi.DescribeWSDLRequest) []generatorapi.WSDLField {
	s, err := wsdl.Load(wsdl.Source{WSDL: in.WSDL, Imports: in.Imports, Port: in.Port, Version: in.Version})
	if err != nil {
		return nil
	}
	op := s.Operation(in.Operation)
	if op == nil || op.Output == nil {
		return nil
	}
	for levels := maxFieldDepth; levels >= 0; levels-- {
		w := &walk{levels: levels}
		w.content(contentOf(op.Output), position{required: true})
		if !w.full() {
			return w.fields
		}
	}
	return nil
}
