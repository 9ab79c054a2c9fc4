# Gatekeeper needs a newer OPA than the controllers of tools/controllers.
$(BIN)/gator: tools/gator/go.mod tools/gator/go.sum | go
	@$(STEP) gator "building gator (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/gator,-ldflags "-s -w" github.com/open-policy-agent/gatekeeper/v3/cmd/gator)
