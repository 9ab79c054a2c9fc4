# Flux and sshd have their rules in features/gitops.
DRILL_tenants := $(LAB_TOOLS) $(CHART) $(addprefix $(BIN)/,kubectl helm sshd) \
	$(foreach name,source-controller kustomize-controller,$(BIN)/$(name) .tools/definitions/$(name).yaml)
