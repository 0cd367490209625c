// Package api declares what all features of the admin API share: problems and their codes, lists, and
// packages of code. A feature's own types are in its package under node/wire. It performs no I/O.
package api

// Prefix is the path below which every route of the API lies.
const Prefix = "/api/v1"
