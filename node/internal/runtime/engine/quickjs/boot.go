package quickjs

import (
	"errors"
	"fmt"

	"modernc.org/quickjs"
)

// program is what a machine needs to serve a package.
type program struct {
	sdk  []byte // bytecode
	code []byte // bytecode of the package

	isolated bool // the node supplies the time and random numbers
	hasModel bool // its code can run the expressions of an integration.yaml
}

// prepare sets a new machine's limits and loads the SDK. It runs as a job.
func (m *machine) prepare(sdk []byte) error {
	m.vm.SetMemoryLimit(uintptr(m.limits.memory))
	m.vm.SetMaxStackSize(uintptr(m.limits.stack))
	m.vm.SetCanBlock(false)
	for name, f := range map[string]any{
		"__signalbox_host": m.operate, "__signalbox_query": m.query, "__signalbox_calculate": calculate,
		"__signalbox_rejections": m.rejections.count, "__signalbox_take_rejection": m.rejections.take,
		"__signalbox_unhandled_since": m.rejections.anySince, "__signalbox_last_job": m.rejections.lastJob, "__signalbox_web": web,
		"__signalbox_pipeline": m.exchange, "__signalbox_evaluate": m.evaluate,
	} {
		if err := m.vm.RegisterFunc(name, f, false); err != nil {
			return fmt.Errorf("register host function: %w", err)
		}
	}
	if _, err := m.vm.EvalBytecode(sdk); err != nil {
		return fmt.Errorf("load SDK: %w", err)
	}
	return nil
}

// seal freezes the built-ins and finds the functions that calls go through. It
// runs as a job, after the package is loaded.
func (m *machine) seal() error {
	if _, err := m.vm.Eval("__signalbox.seal()", quickjs.EvalGlobal); err != nil {
		return fmt.Errorf("freeze built-ins: %w", err)
	}
	var err error
	if m.run, err = m.vm.EvalValue("__signalbox.run", quickjs.EvalGlobal); err != nil {
		return fmt.Errorf("find entry: %w", err)
	}
	if m.settled, err = m.vm.EvalValue("__signalbox.settled", quickjs.EvalGlobal); err != nil {
		m.run.Free()
		return fmt.Errorf("find entry: %w", err)
	}
	m.sealed = true
	m.rejections.reset() // those of the top level are not the first call's
	return nil
}

// boot loads a package whose bytecode is known. It runs as a job.
func (m *machine) boot(p program) error {
	if err := m.prepare(p.sdk); err != nil {
		return err
	}
	if p.isolated {
		if _, err := m.vm.Eval("__signalbox.makeRepeatable()", quickjs.EvalGlobal); err != nil {
			return err
		}
	}
	if _, err := m.vm.EvalBytecode(p.code); err != nil {
		return err
	}
	if err := m.drain(); err != nil {
		return err
	}
	return m.seal()
}

// maxJobs is after how many promise jobs ExecutePendingJobs pauses.
const maxJobs = 1 << 20

// drain runs the promise jobs that wait. Jobs without end are stopped by Interrupt.
func (m *machine) drain() error {
	for {
		n, err := m.vm.ExecutePendingJobs()
		if n < maxJobs {
			return err
		}
		if _, thrown := errors.AsType[*quickjs.Error](err); thrown {
			return err
		}
	}
}

// errNeverSettled is the fault of a script that waits for nothing.
var errNeverSettled = errors.New("the promise never settles: it awaits something that is never resolved")

// perform calls the script's entry and waits for an async outcome: host calls
// block, so running the promise jobs settles all there is to settle. A rejection that
// has no handler by then fails a call that did not fail otherwise.
func (m *machine) perform(args ...any) (answer string, err error) {
	defer func() {
		m.rejections.reset()
		if m.aborted != nil {
			err, m.aborted = m.aborted, nil
		}
	}()
	answer, err = callText(m.run, args...)
	if err != nil {
		return "", err
	}
	if err := m.drain(); err != nil {
		return m.whereInterrupted(), err
	}
	if answer == "" {
		answer, err = callText(m.settled)
	}
	if err != nil || isFault(answer) {
		return answer, err
	}
	if rejected, err := m.unhandledFault(); err != nil || rejected != "" {
		return rejected, err
	}
	if answer == "" {
		return "", errNeverSettled
	}
	return answer, nil
}

// whereInterrupted finds out where an async script was when its jobs were stopped:
// the interrupt has become the rejection of its promise. The jobs that this runs
// are interrupted in turn, so that it may find nothing.
func (m *machine) whereInterrupted() string {
	if _, err := m.vm.ExecutePendingJobs(); err != nil {
		return ""
	}
	text, err := callText(m.settled)
	if err != nil {
		return ""
	}
	return text
}

// callText calls a function of the SDK that answers a text.
func callText(f quickjs.Value, args ...any) (string, error) {
	result, err := f.Call(quickjs.UndefinedValue, args...)
	if err != nil {
		return "", err
	}
	text, ok := result.(string)
	if !ok {
		return "", fmt.Errorf("the script's entry point returned %T", result)
	}
	return text, nil
}
