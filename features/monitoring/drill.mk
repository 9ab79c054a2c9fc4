OPERATOR := github.com/prometheus-operator/prometheus-operator
OPERATOR_PROGRAMS := $(addprefix $(BIN)/prometheus-,operator config-reloader)
TOOLS_monitoring := $(OPERATOR_PROGRAMS) $(BIN)/kube-state-metrics .tools/definitions/prometheus-operator.yaml

# The tags leave out the service discovery of the cloud vendors.
COLLECTOR_TAGS := osusergo,grpcnotrace,remove_all_sd,enable_kubernetes_sd
$(BIN)/otelcol: $(wildcard tools/collector/*) | go
	@$(STEP) otelcol "building the OpenTelemetry collector (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/collector,-tags $(COLLECTOR_TAGS) -ldflags "-s -w" .)

# They need newer libraries of Prometheus than tools/controllers has.
$(OPERATOR_PROGRAMS): tools/prometheus-operator/go.mod tools/prometheus-operator/go.sum | go
	@$(STEP) $(@F) "building $(@F) (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/prometheus-operator,-ldflags "-s -w" $(OPERATOR)/cmd/$(@F:prometheus-operator=operator))
$(BIN)/kube-state-metrics: tools/prometheus-operator/go.mod tools/prometheus-operator/go.sum | go
	@$(STEP) $(@F) "building $(@F) (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/prometheus-operator,-ldflags "-s -w" k8s.io/kube-state-metrics/v2)
.tools/definitions/prometheus-operator.yaml: $(BIN)/prometheus-operator
	@mkdir -p $(@D) && cat "$$(go -C tools/prometheus-operator list -m -f '{{.Dir}}' $(OPERATOR))"/example/prometheus-operator-crd/*.yaml >$@

TOOLS_ntfy := .tools/ntfy/bin/ntfy

$(TOOLS_ntfy):
	@$(STEP) ntfy "installing ntfy" "$(AGAIN)" tools/condaForge.sh "$(CURDIR)/.tools/ntfy" "$(CURDIR)/.tools/ntfy" ntfy
