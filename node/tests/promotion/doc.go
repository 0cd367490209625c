// Package promotion has the tests that promote projects to complete nodes through the admin API.
// It exports nothing.
package promotion
