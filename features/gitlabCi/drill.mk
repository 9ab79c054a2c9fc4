$(BIN)/buildkitd $(BIN)/buildctl: tools/buildkit/go.mod tools/buildkit/go.sum | go
	@$(STEP) $(@F) "building $(@F) (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/buildkit,-ldflags "-s -w" github.com/moby/buildkit/cmd/$(@F))

$(BIN)/buildctl-daemonless.sh: $(BIN)/buildctl
	@install "$$(go -C tools/buildkit list -m -f '{{.Dir}}' github.com/moby/buildkit)/examples/buildctl-daemonless/$(@F)" $@
