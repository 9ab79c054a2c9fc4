$(BIN)/nuclei: $(wildcard tools/nuclei/*) | go
	@$(STEP) $(@F) "building Nuclei (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/nuclei,-ldflags "-s -w" github.com/projectdiscovery/nuclei/v3/cmd/nuclei)
