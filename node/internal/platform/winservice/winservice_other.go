//go:build !windows

package winservice

import (
	"context"
	"errors"
	"time"
)

var errNotWindows = errors.New("winservice is available only on Windows; on Linux, use the packaged systemd unit")

// Installed returns an error on this platform.
func Installed() (Registration, error) { return Registration{}, errNotWindows }

// DefaultDir returns an error on this platform.
func DefaultDir() (string, error) { return "", errNotWindows }

// Install returns an error on this platform.
func Install(context.Context, Config) (Registration, error) { return Registration{}, errNotWindows }

// Uninstall returns an error on this platform.
func Uninstall(context.Context) (Registration, error) { return Registration{}, errNotWindows }

// Run returns an error on this platform.
func Run(context.Context, time.Duration, func(context.Context) int) error { return errNotWindows }
