package main

import (
	"context"
	"io"
	"os"
	"sync/atomic"

	"github.com/pulumi/pulumi/sdk/v3/go/common/version"
	pulumirpc "github.com/pulumi/pulumi/sdk/v3/proto/go"
	"google.golang.org/protobuf/types/known/emptypb"
)

// host implements the language runtime service. Other calls return Unimplemented.
type host struct {
	pulumirpc.UnimplementedLanguageRuntimeServer

	engineAddress atomic.Pointer[string]
	tracing       string
	// Destinations of a program's output, which the engine shows line by line.
	stdout, stderr io.Writer

	// children is cancelled to stop all current and future child processes.
	children     context.Context
	stopChildren context.CancelFunc
}

func newHost(engineAddress, tracing string) *host {
	children, stopChildren := context.WithCancel(context.Background())
	h := &host{
		tracing:      tracing,
		stdout:       os.Stdout,
		stderr:       os.Stderr,
		children:     children,
		stopChildren: stopChildren,
	}
	h.engineAddress.Store(&engineAddress)
	return h
}

// Handshake receives the address of an engine that attaches to a running host. An engine that starts the host
// passes its address as an argument.
func (h *host) Handshake(
	_ context.Context, request *pulumirpc.LanguageHandshakeRequest,
) (*pulumirpc.LanguageHandshakeResponse, error) {
	h.engineAddress.Store(&request.EngineAddress)
	return &pulumirpc.LanguageHandshakeResponse{}, nil
}

// GetPluginInfo returns the engine version that this host is built for.
func (h *host) GetPluginInfo(context.Context, *emptypb.Empty) (*pulumirpc.PluginInfo, error) {
	return &pulumirpc.PluginInfo{Version: version.Version}, nil
}

// GetRequiredPackages returns an empty list, so that the engine downloads no plugin before the run. Each
// resource still requests the exact version of its provider.
func (h *host) GetRequiredPackages(
	context.Context, *pulumirpc.GetRequiredPackagesRequest,
) (*pulumirpc.GetRequiredPackagesResponse, error) {
	return &pulumirpc.GetRequiredPackagesResponse{}, nil
}

// GetRequiredPlugins returns an empty list; see GetRequiredPackages.
func (h *host) GetRequiredPlugins(
	context.Context, *pulumirpc.GetRequiredPluginsRequest,
) (*pulumirpc.GetRequiredPluginsResponse, error) {
	return &pulumirpc.GetRequiredPluginsResponse{}, nil
}

// Cancel stops every program and policy pack; their calls end with Canceled.
func (h *host) Cancel(context.Context, *emptypb.Empty) (*emptypb.Empty, error) {
	h.stopChildren()
	return &emptypb.Empty{}, nil
}
