// Package directjson converts between JSON and the values of a QuickJS virtual machine in Go,
// without JSON.parse and JSON.stringify. It handles plain data only and declines everything
// else without side effects, so the caller can fall back to those functions. It also has the fast paths of
// built-in functions, which depend on the same memory layout.
package directjson
