# Its module has the chart too.
TOOLS_secrets-store-csi := $(addprefix $(BIN)/,secrets-store-csi-driver helm) .tools/charts/secrets-store-csi-driver/Chart.yaml
SECRETS_STORE_CSI := sigs.k8s.io/secrets-store-csi-driver

$(BIN)/secrets-store-csi-driver: $(wildcard tools/go/secrets-store-csi/*) | go
	@$(STEP) $(@F) "building $(@F) (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/secrets-store-csi,-ldflags "-s -w" $(SECRETS_STORE_CSI)/cmd/$(@F))

.tools/charts/secrets-store-csi-driver/Chart.yaml: $(BIN)/secrets-store-csi-driver
	@rm -rf $(@D) && mkdir -p $(@D) && \
		cp -R --no-preserve=mode "$$(go -C tools/go/secrets-store-csi list -m -f '{{.Dir}}' $(SECRETS_STORE_CSI))/charts/$(<F)/." $(@D)
