// Package components has the whole-node tests of single packages, such as topics and the web console.
// Unlike the other packages under node/tests, the integration tier runs all of it under the race detector.
package components
