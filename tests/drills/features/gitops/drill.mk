TOOLS_flux := $(BIN)/sshd \
	$(call controller,source-controller,github.com/fluxcd/source-controller,config/crd/bases) \
	$(call controller,kustomize-controller,github.com/fluxcd/kustomize-controller,config/crd/bases)

TOOLS_flux-helm := $(call controller,helm-controller,github.com/fluxcd/helm-controller,config/crd/bases)

$(BIN)/sshd:
	@tests/drills/features/gitops/sshd.sh $@
