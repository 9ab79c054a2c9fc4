# The tools of the drill `gateway`.

$(BIN)/gateway-translator: $(wildcard tools/go/cilium/*.* tools/go/cilium/gateway-translator/*) | go
	@$(STEP) $(@F) "building $(@F) (minutes, once)" "$(AGAIN)" $(call go_build,tools/go/cilium,-ldflags "-s -w" ./$(@F))

$(BIN)/envoy: tests/drills/grounds/gateway/installEnvoy.ts | $(PACKAGES)
	@node start.js $< && touch $@

.tools/cilium/ciliumgatewayclassconfigs.yaml: .tools/cilium/.ready
	@cat "$$(go -C tools/go/cilium list -m -f '{{.Dir}}' github.com/cilium/cilium)/pkg/k8s/apis/cilium.io/client/crds/v2alpha1/$(@F)" >$@

TOOLS_gateway := $(addprefix $(BIN)/,gateway-translator envoy helm talos-config) .tools/cilium/ciliumgatewayclassconfigs.yaml $(CHART)
