$(BIN)/nuclei: $(wildcard tools/go/nuclei/*) | go
	@$(STEP) $(@F) "building Nuclei (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/nuclei,-ldflags "-s -w" github.com/projectdiscovery/nuclei/v3/cmd/nuclei)
