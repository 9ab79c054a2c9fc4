# Sourced by goBuild.sh and test.sh. With the same settings, builds and tests share Go's cache.

export CGO_ENABLED=0
# The last tag leaves out the gRPC transport of Google Cloud Storage. Pulumi uses HTTP.
export GO_TAGS=osusergo,grpcnotrace,disable_grpc_modules
# Without VCS information, a clone and an archive build the same binary.
# Without inlining and debug information, the tools compile much faster. The standard library keeps inlining:
# most of the run time is spent there.
export GOFLAGS="-buildvcs=false '-gcflags=all=-l -dwarf=false' -gcflags=std=-dwarf=false"
