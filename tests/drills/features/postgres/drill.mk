CNPG_MODULES := github.com/cloudnative-pg
BARMAN := .tools/postgres/barman-3.19.1-py3-none-any.whl

TOOLS_postgres := $(BIN)/cloudnative-pg .tools/postgres/cloudnative-pg.yaml
TOOLS_barman := $(BIN)/pinned-rclone .tools/postgres/barman.zip .tools/postgres/plugin-barman-cloud.yaml \
	$(call controller,plugin-barman-cloud,$(CNPG_MODULES)/plugin-barman-cloud/cmd/manager,config/crd/bases)

# The programs of the drills `restore-databases` and `restore-package`, which run no container of PostgreSQL.
POSTGRES_SERVER := .tools/postgres/server
TOOLS_postgres-server := $(POSTGRES_SERVER)/bin/postgres .tools/postgres/barman.zip $(BIN)/pinned-rclone

$(POSTGRES_SERVER)/bin/postgres:
	@$(STEP) postgres "installing PostgreSQL" "$(AGAIN)" tools/scripts/condaForge.sh "$(CURDIR)/$(POSTGRES_SERVER)" \
		"$(CURDIR)/$(POSTGRES_SERVER)" postgresql=18 pgvector python=3.12 boto3 psycopg2

# The operator needs newer Kubernetes libraries than tools/go/controllers has.
$(BIN)/cloudnative-pg: tools/go/cloudnative-pg/go.mod tools/go/cloudnative-pg/go.sum | go
	@$(STEP) cloudnative-pg "building cloudnative-pg (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/cloudnative-pg,-ldflags "-s -w" $(CNPG_MODULES)/cloudnative-pg/cmd/manager)

# Each module has the manifest of its release. tools/go/controllers has the versions of the charts.
MANIFEST_cloudnative-pg := releases/cnpg-{{slice .Version 1}}.yaml
MANIFEST_plugin-barman-cloud := manifest.yaml
.tools/postgres/%.yaml: $(BIN)/plugin-barman-cloud
	@mkdir -p $(@D) && cat "$$(go -C tools/go/controllers list -m -f '{{.Dir}}/$(MANIFEST_$*)' $(CNPG_MODULES)/$*)" >$@

# The version in the plugin's image.
$(BARMAN):
	@$(STEP) barman "downloading Barman" "install python3-pip, then $(AGAIN)" \
		python3 -m pip download --no-deps --only-binary :all: --dest $(@D) barman==$(word 2,$(subst -, ,$(@F)))

# Python would compile the modules of a wheel again for each WAL file. Barman finds a module by its path in the image.
.tools/postgres/barman.zip: $(BARMAN)
	@rm -rf $@.d && python3 -m zipfile -e $< $@.d && python3 -m compileall -qq -b --invalidation-mode unchecked-hash -d /barman.zip/barman $@.d/barman
	@python3 -m zipfile -c $@ $@.d/barman && rm -r $@.d

# The rclone of Debian has no S3 server, and that of conda-forge crashes at the first upload to it.
$(BIN)/pinned-rclone: $(wildcard tools/go/rclone/*) | go
	@$(STEP) rclone "building rclone (minutes, once)" "$(AGAIN)" $(call go_build,tools/go/rclone,-ldflags "-s -w" .)
