// Package endpoint connects the operations of node/wire to their handlers. It parses a request into
// an operation's input, and gives the handler its caller and the node's configuration.
//
// It does not authenticate, audit or map errors to responses; node/admin does that for all routes.
package endpoint
