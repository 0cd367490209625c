//go:build !windows

package command

func checkOS() error { return nil }
