# The providers of Hetzner and Proxmox behind the Terraform bridge. `make setup` leaves them out.

PROVIDERS := $(addprefix .tools/providers/,hcloud proxmoxve)

$(PROVIDERS): $(wildcard tools/providers/*.* tools/providers/*/*.go) | go
	@mkdir -p $(@D)
	@$(STEP) provider-$(@F) "building the plugin $(@F) (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/providers,-ldflags "-s -w" ./$(@F))

BUILT_PROVIDERS := $(if $(call is_one_of,official,$(value PLUGINS)),,$(PROVIDERS))
DRILL_providers := $(CLUSTER_TOOLS) $(addprefix $(BIN)/,kubectl helm talosctl) $(BUILT_PROVIDERS)
DRILL_provider-machines := $(CLUSTER_TOOLS) $(BUILT_PROVIDERS)
test-clusters: $(BUILT_PROVIDERS)
