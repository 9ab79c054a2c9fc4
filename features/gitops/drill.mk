DRILL_gitops := $(CLUSTER_TOOLS) $(BIN)/sshd \
	$(call controller,source-controller,github.com/fluxcd/source-controller,config/crd/bases) \
	$(call controller,kustomize-controller,github.com/fluxcd/kustomize-controller,config/crd/bases)

$(BIN)/sshd:
	@features/gitops/drill/sshd.sh $@
