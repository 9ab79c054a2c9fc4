DRILL_backup := $(REAL_NODE_TOOLS) $(STATE_TOOLS) $(PULUMI) $(CHART) \
	$(addprefix $(BIN)/,weed crossplane function-go-templating cloudnative-pg plugin-barman-cloud) \
	$(addprefix .tools/postgres/,barman.zip cloudnative-pg.yaml plugin-barman-cloud.yaml) \
	.tools/definitions/crossplane.yaml
