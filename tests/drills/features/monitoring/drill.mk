OPERATOR := github.com/prometheus-operator/prometheus-operator
OPERATOR_PROGRAMS := $(addprefix $(BIN)/prometheus-,operator config-reloader)
TOOLS_monitoring := $(BIN)/prometheus $(OPERATOR_PROGRAMS) $(BIN)/kube-state-metrics .tools/definitions/prometheus-operator.yaml

# The tags leave out the service discovery of the cloud vendors.
KUBERNETES_SD_TAGS := osusergo,grpcnotrace,remove_all_sd,enable_kubernetes_sd
$(BIN)/otelcol: $(wildcard tools/go/collector/*) | go
	@$(STEP) otelcol "building the OpenTelemetry collector (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/collector,-tags $(KUBERNETES_SD_TAGS) -ldflags "-s -w" .)

# Prometheus 3.17.0 is the module v0.317.0. The program knows its version only from the linker.
PROMETHEUS := github.com/prometheus/prometheus
PROMETHEUS_VERSION = $(shell sed -n 's|^require $(PROMETHEUS) v0\.\(3\)0\{0,1\}|\1.|p' tools/go/prometheus/go.mod)
$(BIN)/prometheus: $(wildcard tools/go/prometheus/*) | go
	@$(STEP) $(@F) "building Prometheus (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/prometheus,-tags $(KUBERNETES_SD_TAGS) \
			-ldflags "-s -w -X github.com/prometheus/common/version.Version=$(PROMETHEUS_VERSION)" $(PROMETHEUS)/cmd/prometheus)

# They need newer libraries of Prometheus than tools/go/controllers has.
$(OPERATOR_PROGRAMS): tools/go/prometheus-operator/go.mod tools/go/prometheus-operator/go.sum | go
	@$(STEP) $(@F) "building $(@F) (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/prometheus-operator,-ldflags "-s -w" $(OPERATOR)/cmd/$(@F:prometheus-operator=operator))
$(BIN)/kube-state-metrics: tools/go/prometheus-operator/go.mod tools/go/prometheus-operator/go.sum | go
	@$(STEP) $(@F) "building $(@F) (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/prometheus-operator,-ldflags "-s -w" k8s.io/kube-state-metrics/v2)
.tools/definitions/prometheus-operator.yaml: $(BIN)/prometheus-operator
	@mkdir -p $(@D) && cat "$$(go -C tools/go/prometheus-operator list -m -f '{{.Dir}}' $(OPERATOR))"/example/prometheus-operator-crd/*.yaml >$@

TOOLS_ntfy := .tools/ntfy/bin/ntfy

$(TOOLS_ntfy):
	@$(STEP) ntfy "installing ntfy" "$(AGAIN)" tools/scripts/condaForge.sh "$(CURDIR)/.tools/ntfy" "$(CURDIR)/.tools/ntfy" ntfy
