// Package base declares the admin API's types and constants that connectors, engines and platform
// packages produce, so that a change to node/api does not recompile them. Programs use the aliases in
// node/api; this package is not part of the public Go API.
package base
