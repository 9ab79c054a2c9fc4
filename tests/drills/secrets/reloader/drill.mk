# Its module has the chart too.
TOOLS_reloader := $(addprefix $(BIN)/,reloader helm) .tools/charts/reloader/Chart.yaml
RELOADER := github.com/stakater/Reloader

$(BIN)/reloader: $(wildcard tools/go/reloader/*) | go
	@$(STEP) $(@F) "building $(@F) (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/reloader,-ldflags "-s -w" $(RELOADER))

.tools/charts/reloader/Chart.yaml: $(BIN)/reloader
	@rm -rf $(@D) && mkdir -p $(@D) && \
		cp -R --no-preserve=mode "$$(go -C tools/go/reloader list -m -f '{{.Dir}}' $(RELOADER))/deployments/kubernetes/chart/reloader/." $(@D)
