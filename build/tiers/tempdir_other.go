//go:build !linux

package main

// memoryTempDir returns "", because only Linux has a standard file system in memory.
func memoryTempDir() (dir string, remove func()) { return "", nil }
