# Its module has the chart too.
TOOLS_sealed-secrets := $(addprefix $(BIN)/,sealed-secrets-controller kubeseal helm) .tools/charts/sealed-secrets/Chart.yaml
SEALED_SECRETS := github.com/bitnami/sealed-secrets

$(BIN)/sealed-secrets-controller $(BIN)/kubeseal: $(wildcard tools/go/sealed-secrets/*) | go
	@$(STEP) $(@F) "building $(@F) (a minute, once)" "$(AGAIN)" \
		$(call go_build,tools/go/sealed-secrets,-ldflags "-s -w" $(SEALED_SECRETS)/cmd/$(subst sealed-secrets-,,$(@F)))

.tools/charts/sealed-secrets/Chart.yaml: $(BIN)/sealed-secrets-controller
	@rm -rf $(@D) && mkdir -p $(@D) && \
		cp -R --no-preserve=mode "$$(go -C tools/go/sealed-secrets list -m -f '{{.Dir}}' $(SEALED_SECRETS))/helm/sealed-secrets/." $(@D)
