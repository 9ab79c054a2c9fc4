# The providers of Hetzner and Proxmox behind the Terraform bridge.

PROVIDERS := $(addprefix .tools/providers/,hcloud proxmoxve)

$(PROVIDERS): $(wildcard tools/go/providers/*.* tools/go/providers/*/*.go) | go
	@mkdir -p $(@D)
	@$(STEP) provider-$(@F) "building the plugin $(@F) (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/providers,-ldflags "-s -w" ./$(@F))

TOOLS_providers := $(TOOLS_cluster) $(if $(call is_one_of,official,$(value PLUGINS)),,$(PROVIDERS))
