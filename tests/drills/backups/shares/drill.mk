# Its module has the chart too.
TOOLS_local-path := $(BIN)/local-path-provisioner .tools/charts/local-path-provisioner/Chart.yaml $(BIN)/helm
LOCAL_PATH := github.com/rancher/local-path-provisioner

$(BIN)/local-path-provisioner: tools/go/controllers/go.mod tools/go/controllers/go.sum | go
	@$(STEP) $(@F) "building $(@F) (a minute, once)" "$(AGAIN)" \
		$(call go_build,tools/go/controllers,-ldflags "-s -w" $(LOCAL_PATH))

.tools/charts/local-path-provisioner/Chart.yaml: $(BIN)/local-path-provisioner
	@rm -rf $(@D) && mkdir -p $(@D) && \
		cp -R --no-preserve=mode "$$(go -C tools/go/controllers list -m -f '{{.Dir}}' $(LOCAL_PATH))/deploy/chart/local-path-provisioner/." $(@D)
