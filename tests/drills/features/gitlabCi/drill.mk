$(BIN)/buildkitd $(BIN)/buildctl: tools/go/buildkit/go.mod tools/go/buildkit/go.sum | go
	@$(STEP) $(@F) "building $(@F) (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/buildkit,-ldflags "-s -w" github.com/moby/buildkit/cmd/$(@F))

$(BIN)/buildctl-daemonless.sh: $(BIN)/buildctl
	@install "$$(go -C tools/go/buildkit list -m -f '{{.Dir}}' github.com/moby/buildkit)/examples/buildctl-daemonless/$(@F)" $@
