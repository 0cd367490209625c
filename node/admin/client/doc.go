// Package client is the Go client of the admin API. [Client.Call] performs an operation of node/wire.
// The other methods stream, page or combine operations.
//
// A rejection is an [*api.Problem], and an API that does not respond is [*Unreachable]. The client tries
// the addresses of several nodes in turn, follows no redirect and remembers only the address that
// responded last.
package client
