package main

import (
	"context"
	"errors"
	"os/exec"
	"syscall"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// gracePeriod is the time that a child has to exit after a stop request. It must be below five seconds, after
// which the engine kills the host.
var gracePeriod = 2 * time.Second

// childContext is cancelled when the call ends or the host stops its children.
func (h *host) childContext(call context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(call)
	unregister := context.AfterFunc(h.children, cancel)
	return ctx, func() {
		unregister()
		cancel()
	}
}

// command prepares a child in its own process group. Its descendants are stopped with it, and Ctrl-C reaches it
// only through the engine.
func command(ctx context.Context, directory, executable string, arguments ...string) *exec.Cmd {
	child := exec.CommandContext(ctx, executable, arguments...)
	child.Dir = directory
	child.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	child.Cancel = func() error { return syscall.Kill(-child.Process.Pid, syscall.SIGTERM) }
	child.WaitDelay = gracePeriod
	return child
}

// runToEnd runs the child, kills the rest of its process group and returns the exit code. It returns an error
// if the child did not start or was stopped.
func runToEnd(ctx context.Context, child *exec.Cmd) (int, error) {
	if err := child.Start(); err != nil {
		return 0, status.Errorf(codes.Internal, "starting %s: %v", child.Path, err)
	}
	err := child.Wait()
	// Orphaned processes would keep using the files of this run.
	_ = syscall.Kill(-child.Process.Pid, syscall.SIGKILL)
	if ctx.Err() != nil {
		return 0, status.Error(codes.Canceled, "the program was stopped")
	}
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) && !errors.Is(err, exec.ErrWaitDelay) {
		return 0, status.Errorf(codes.Internal, "running %s: %v", child.Path, err)
	}
	return child.ProcessState.ExitCode(), nil
}
