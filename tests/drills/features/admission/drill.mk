# Gatekeeper needs a newer OPA than the controllers of tools/go/controllers. Its module has the chart too.
TOOLS_gatekeeper := $(addprefix $(BIN)/,gatekeeper gator helm) .tools/charts/gatekeeper/Chart.yaml
GATEKEEPER := github.com/open-policy-agent/gatekeeper/v3

$(BIN)/gator: tools/go/gator/go.mod tools/go/gator/go.sum | go
	@$(STEP) gator "building gator (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/gator,-ldflags "-s -w" $(GATEKEEPER)/cmd/gator)

$(BIN)/gatekeeper: tools/go/gator/go.mod tools/go/gator/go.sum | go
	@$(STEP) gatekeeper "building Gatekeeper (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/gator,-ldflags "-s -w" $(GATEKEEPER))

.tools/charts/gatekeeper/Chart.yaml: $(BIN)/gatekeeper
	@rm -rf $(@D) && mkdir -p $(@D) && \
		cp -R --no-preserve=mode "$$(go -C tools/go/gator list -m -f '{{.Dir}}' $(GATEKEEPER))/charts/gatekeeper/." $(@D)
