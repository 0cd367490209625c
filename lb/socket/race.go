//go:build race

package socket

const watched = true
