# The nodes of the drills `talos`, `first-up` and `talos-cluster`. `make setup` leaves them out.

TALOS_NODE := .tools/talos-node

# The node of the variable TALOS_PROGRAMS has a folder of its own, and shares Debian's packages.
TALOS_BUILT := $(TALOS_NODE)$(if $(value TALOS_PROGRAMS),/given)
talos_programs = $(if $(value TALOS_PROGRAMS),$(TALOS_BUILT)/checksums,$(addprefix $(TALOS_NODE)/,$(1)))

# This file changes only with the given programs, whatever their dates are.
.PHONY: given-talos
$(TALOS_NODE)/given/checksums: given-talos
	@mkdir -p $(@D) && sums=$$(cd $(call argument,TALOS_PROGRAMS) && find -L init machined hack -type f | sort | xargs cksum) && \
		{ cmp -s $@ <<<"$$sums" || echo "$$sums" >$@; }

$(addprefix $(TALOS_NODE)/,init machined): $(addprefix tools/go/talos-node/,go.mod go.sum trim.sh) | go
	@mkdir -p $(@D)
	@$(STEP) talos-$(@F) "building $(@F) of Talos (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/talos-node,-ldflags "-s -w" github.com/siderolabs/talos/internal/app/$(@F))

$(TALOS_NODE)/packages/kernel: tools/go/talos-node/packages.sh
	@$(STEP) talos-packages "unpacking the packages of the Talos node (once)" "$(AGAIN)" $< "$(CURDIR)/$(@D)" vm

$(TALOS_BUILT)/initramfs: $(addprefix tools/go/talos-node/,image.sh skeleton.sh) $(TALOS_NODE)/packages/kernel \
		$(call talos_programs,init machined)
	@tools/scripts/packages.sh talos
	@$(STEP) talos-image "assembling the Talos node" "$(AGAIN)" $< "$(CURDIR)/$(@D)"

TOOLS_talos-vm := $(TALOS_BUILT)/initramfs

$(TALOS_NODE)/container-packages/root: tools/go/talos-node/packages.sh
	@$(STEP) talos-container-packages "unpacking the packages of the Talos container (once)" "$(AGAIN)" $< "$(CURDIR)/$(@D)" container

$(TALOS_BUILT)/container: $(addprefix tools/go/talos-node/,container.sh skeleton.sh runc.sh) \
		$(TALOS_NODE)/container-packages/root $(call talos_programs,machined)
	@tools/scripts/packages.sh talos-cluster
	@$(STEP) talos-container "assembling the Talos container" "$(AGAIN)" $< "$(CURDIR)/$(@D)"

TOOLS_talos-container := $(TALOS_BUILT)/container
