# The nodes of the drills `talos`, `first-up` and `talos-cluster`. `make setup` leaves them out.

TALOS_NODE := .tools/talos-node
TALOS_PROGRAMS := $(addprefix $(TALOS_NODE)/,init machined)

$(TALOS_PROGRAMS): $(addprefix tools/talos-node/,go.mod go.sum trim.sh) | go
	@mkdir -p $(@D)
	@$(STEP) talos-$(@F) "building $(@F) of Talos (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/talos-node,-ldflags "-s -w" github.com/siderolabs/talos/internal/app/$(@F))

$(TALOS_NODE)/packages/kernel: tools/talos-node/packages.sh
	@$(STEP) talos-packages "unpacking the packages of the Talos node (once)" "$(AGAIN)" $< "$(CURDIR)/$(@D)" vm

$(TALOS_NODE)/initramfs: $(addprefix tools/talos-node/,image.sh skeleton.sh) $(TALOS_NODE)/packages/kernel $(TALOS_PROGRAMS)
	@tools/packages.sh talos
	@$(STEP) talos-image "assembling the Talos node" "$(AGAIN)" $< "$(CURDIR)/$(@D)"

TOOLS_talos-vm := $(TALOS_NODE)/initramfs

$(TALOS_NODE)/container-packages/root: tools/talos-node/packages.sh
	@$(STEP) talos-container-packages "unpacking the packages of the Talos container (once)" "$(AGAIN)" $< "$(CURDIR)/$(@D)" container

$(TALOS_NODE)/container: $(addprefix tools/talos-node/,container.sh skeleton.sh runc.sh) \
		$(addprefix $(TALOS_NODE)/,container-packages/root machined)
	@tools/packages.sh talos-cluster
	@$(STEP) talos-container "assembling the Talos container" "$(AGAIN)" $< "$(CURDIR)/$(@D)"

TOOLS_talos-container := $(TALOS_NODE)/container
