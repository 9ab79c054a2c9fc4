DRILL_monitoring := $(REAL_NODE_TOOLS) $(BIN)/otelcol
DRILL_alerts := $(DRILL_monitoring)

# The tags leave out the service discovery of the cloud vendors.
COLLECTOR_TAGS := osusergo,grpcnotrace,remove_all_sd,enable_kubernetes_sd
$(BIN)/otelcol: $(wildcard tools/collector/*) | go
	@$(STEP) otelcol "building the OpenTelemetry collector (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/collector,-tags $(COLLECTOR_TAGS) -ldflags "-s -w" .)
