TOOLS_dns-operators := $(BIN)/external-dns \
	$(call controller,powerdns-operator,github.com/powerdns-operator/powerdns-operator/cmd,config/crd/bases)
