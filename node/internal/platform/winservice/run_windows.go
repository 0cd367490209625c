package winservice

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/svc"
)

// Run connects to the service manager and calls work, which returns the service's exit code. The
// context of work ends only when the service is stopped or Windows shuts down.
func Run(ctx context.Context, stopTimeout time.Duration, work func(context.Context) int) error {
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	err := svc.Run(Name, handler{work: func() int { return work(ctx) }, stop: stop, stopTimeout: stopTimeout})
	if errors.Is(err, windows.ERROR_FAILED_SERVICE_CONTROLLER_CONNECT) {
		return errors.New("only the service manager can run this command; use " + StartCommand)
	}
	return err
}

type handler struct {
	work        func() int
	stop        func()
	stopTimeout time.Duration
}

// Execute implements svc.Handler. The service is running as soon as it supervises, because Windows
// cannot stop a service that is still starting.
func (h handler) Execute(_ []string, requests <-chan svc.ChangeRequest, status chan<- svc.Status) (serviceSpecific bool, code uint32) {
	exited := make(chan int, 1)
	go func() { exited <- h.work() }()
	// Shutdown alone would leave only a few seconds to drain.
	current := svc.Status{State: svc.Running, Accepts: svc.AcceptStop | svc.AcceptPreShutdown | svc.AcceptShutdown}
	var progress <-chan time.Time
	for {
		status <- current
		select {
		case code := <-exited:
			return true, uint32(code)
		case <-progress:
			current.CheckPoint++
		case r := <-requests:
			if r.Cmd == svc.Stop || r.Cmd == svc.PreShutdown || r.Cmd == svc.Shutdown {
				current = svc.Status{State: svc.StopPending, WaitHint: uint32(h.stopTimeout.Milliseconds())}
				progress = time.Tick(time.Second)
				h.stop()
			}
		}
	}
}
