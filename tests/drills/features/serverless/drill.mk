# <program>=<package below knative.dev>
KNATIVE := operator=operator/cmd/operator \
	$(foreach name,activator autoscaler controller queue webhook,$(name)=serving/cmd/$(name)) \
	eventing-controller=eventing/cmd/controller eventing-webhook=eventing/cmd/webhook \
	imc-controller=eventing/cmd/in_memory/channel_controller imc-dispatcher=eventing/cmd/in_memory/channel_dispatcher \
	mt-broker-controller=eventing/cmd/mtchannel_broker mt-broker-filter=eventing/cmd/broker/filter \
	mt-broker-ingress=eventing/cmd/broker/ingress pingsource-mt-adapter=eventing/cmd/mtping
KNATIVE_TOOLS := $(foreach pair,$(KNATIVE),$(BIN)/knative-$(firstword $(subst =, ,$(pair))))

TOOLS_knative := $(KNATIVE_TOOLS) .tools/definitions/knative-operator.yaml

# Knative needs other versions of some libraries than tools/go/controllers has.
$(KNATIVE_TOOLS): $(BIN)/knative-%: $(wildcard tools/go/knative/*) | go
	@$(STEP) $(@F) "building $(@F) (minutes for all of Knative, once)" "$(AGAIN)" \
		$(call go_build,tools/go/knative,-ldflags "-s -w" $(patsubst $*=%,knative.dev/%,$(filter $*=%,$(KNATIVE))))

# The operator's image has its directory `kodata`, with the manifests that it installs.
.tools/definitions/knative-operator.yaml: $(BIN)/knative-operator
	@mkdir -p $(@D) && module=$$(go -C tools/go/knative list -f '{{.Module.Dir}}' knative.dev/operator/cmd/operator) && \
		rm -rf $(@D)/knative-kodata && cp -R "$$module/cmd/operator/kodata" $(@D)/knative-kodata && \
		chmod -R u+w $(@D)/knative-kodata && \
		awk 'FNR == 1 { print "---" } 1' "$$module"/config/crd/bases/*.yaml >$@
