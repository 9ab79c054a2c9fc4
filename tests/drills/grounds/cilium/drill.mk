# The tools of the drill `cilium`. They have a module of their own, because Cilium needs newer libraries than tools/go/controllers.

CILIUM_MODULE := $(wildcard tools/go/cilium/*.*)
CILIUM_PROGRAMS := $(addprefix $(BIN)/,cilium-agent cilium-operator cilium-cni cilium-dbg hubble hubble-relay cert-manager envoy-stand-in peer)
PACKAGE_cilium-agent := github.com/cilium/cilium/daemon
PACKAGE_cilium-operator := -tags osusergo,grpcnotrace,ipam_provider_operator github.com/cilium/cilium/operator
PACKAGE_cilium-cni := github.com/cilium/cilium/plugins/cilium-cni
PACKAGE_cilium-dbg := github.com/cilium/cilium/cilium-dbg
PACKAGE_hubble := github.com/cilium/cilium/hubble
PACKAGE_hubble-relay := github.com/cilium/cilium/hubble-relay
$(foreach name,cert-manager envoy-stand-in peer,$(eval $(BIN)/$(name): $(wildcard tools/go/cilium/$(name)/*.go)))

$(CILIUM_PROGRAMS): $(CILIUM_MODULE) | go
	@$(STEP) $(@F) "building $(@F) (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/cilium,-ldflags "-s -w" $(or $(PACKAGE_$(@F)),./$(@F)))

# The data files of both programs: their charts, and the sources that the agent compiles.
.tools/cilium/.ready: $(CILIUM_MODULE) | go
	@go -C tools/go/cilium mod download github.com/cilium/cilium github.com/cert-manager/cert-manager
	@rm -rf $(@D) && mkdir -p $(@D) && of() { go -C tools/go/cilium list -m -f '{{.Dir}}' "github.com/$$1/$$1"; } && \
		cp -R "$$(of cilium)"/{bpf,install/kubernetes/cilium} "$$(of cert-manager)/deploy/charts/cert-manager" $(@D) && \
		chmod -R u+w $(@D) && touch $@

.tools/coredns/bin/coredns:
	@! command -v micromamba >/dev/null || \
		$(STEP) coredns "installing CoreDNS" "$(AGAIN)" tools/scripts/condaForge.sh "$(CURDIR)/.tools/coredns" "$(CURDIR)/.tools/coredns" coredns

TOOLS_cilium := $(CILIUM_PROGRAMS) .tools/cilium/.ready .tools/coredns/bin/coredns $(CHART) $(LAB_TOOLS) \
	$(addprefix $(BIN)/,helm kubectl pebble wireguard-go)
