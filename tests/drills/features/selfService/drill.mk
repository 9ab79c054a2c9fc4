TOOLS_self-service := $(addprefix $(BIN)/,weed crossplane function-go-templating) .tools/definitions/crossplane.yaml

# The module needs a newer Go than the others, which Go downloads.
$(BIN)/function-go-templating: $(wildcard tools/go/composition-function/*) | go
	@GOTOOLCHAIN=auto $(STEP) function-go-templating "building function-go-templating (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/composition-function,-ldflags "-s -w" github.com/crossplane-contrib/function-go-templating)

CROSSPLANE := github.com/crossplane/crossplane/v2
$(BIN)/crossplane: $(wildcard tools/go/crossplane/*) | go
	@$(STEP) crossplane "building Crossplane (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/crossplane,-ldflags "-s -w" $(CROSSPLANE)/cmd/crossplane)

.tools/definitions/crossplane.yaml: $(BIN)/crossplane
	@mkdir -p $(@D) && awk 'FNR == 1 { print "---" } 1' "$$(go -C tools/go/crossplane list -m -f '{{.Dir}}' $(CROSSPLANE))"/cluster/crds/*.yaml >$@
