// Package outlook forecasts and explains job runs: when jobs will run, how many calls each hour will
// have, and why a job did or did not run at a given time.
//
// It works only on the definitions and run records passed to it and does no I/O.
package outlook
